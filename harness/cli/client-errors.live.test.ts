import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { compiledEntry, packageRoot } from "../node/compiled-entry.ts";

/** Every connection leaves a timer running, and never finishes closing. */
const LIBRARY = `
const emitter = new (require("node:events"))();
const fail = () => { throw new TypeError("no coordinator"); };
const FAILURES = {
  throws: () => setInterval(fail, 5),
  rejects: () => void Promise.resolve().then(fail),
  emits: () => require("node:fs").readFile(__dirname, (error) => emitter.emit("error", error)),
};
const sets = {};
let adds = 0;
exports.open = () => {
  // A relative path starts in the working directory of the command, wherever the client runs.
  require("node:fs").accessSync("faultline.config.ts");
  setInterval(() => {}, 100);
  return {
    async add(key, element) {
      (sets[key] ??= []).push(element);
      if (++adds === 3) FAILURES[process.env.FAILURE]?.();
    },
    read: async (key) => [...(sets[key] ?? [])],
    close: () => new Promise(() => process.env.FAILURE === "closing" && FAILURES.throws()),
  };
};`;

const CONFIG = `
import { defineSystem } from "faultline";
import client from "@acme/driver";
const command = ({ port }) => ["node", "-e", "http.createServer((_, r) => r.end()).listen(" + port + ")"];
const db = { count: 1, port: 3000, command, client };
export default {
  systems: [
    defineSystem({ name: "with-roles", roles: { db }, workloads: ["set"] }),
    defineSystem({ name: "plain", ...db, workloads: ["set"] }),
  ],
};`;

async function run(system, FAILURE, seconds) {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-client-errors-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, "node_modules/@acme/driver"), { recursive: true });
  symlinkSync(packageRoot(), join(cwd, "node_modules/faultline"));
  writeFileSync(join(cwd, "node_modules/@acme/driver/index.js"), LIBRARY);
  writeFileSync(join(cwd, "faultline.config.ts"), CONFIG);
  const flags = ["--faults", "none", "--time-limit", `${seconds}`, "--json"];
  const args = [compiledEntry("harness/cli/main.js"), "run", system, ...flags];
  const result = await execa(process.execPath, args, { cwd, env: { FAILURE }, reject: false });
  expect(result.stderr).toContain("library @acme/driver");
  return { exitCode: result.exitCode, ...JSON.parse(result.stdout) };
}

test.each(["throws", "rejects", "emits"])(
  "a library that %s an uncaught error stops the run, which keeps its history",
  async (failure) => {
    const { exitCode, ops, problems, valid } = await run("with-roles", failure, 600);
    expect({ exitCode, valid }).toEqual({ exitCode: 255, valid: "unknown" });
    expect(problems).toEqual([expect.stringContaining("@acme/driver")]);
    expect(ops.total.ok).toBeGreaterThanOrEqual(3);
  },
);

test("the command ends with its verdict although close() hangs and timers throw", async () => {
  expect(await run("with-roles", "closing", 1)).toMatchObject({ exitCode: 0, valid: true });
});

test("an uncaught error in the process of a node is a warning", async () => {
  expect(await run("plain", "throws", 1)).toMatchObject({ exitCode: 0, valid: true });
});
