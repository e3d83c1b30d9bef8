import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { defineFault } from "./define-fault.ts";
import { defineSystem } from "./define-system.ts";
import { run } from "./run.ts";
import { withCluster } from "./with-cluster.ts";

const out = mkdtempSync(join(tmpdir(), "faultline-own-fault-"));
afterAll(() => rmSync(out, { recursive: true }));

/** Generates IDs, and repeats them while the custom fault is active. */
const IDS = `
  let last = 0, isForgetful = false;
  require("node:http").createServer(({ method, url }, response) => {
    if (url === "/panic") console.error("panic: no cache");
    else if (method === "PUT") isForgetful = url === "/forgetful";
    response.end(JSON.stringify(method === "GET" && url === "/" ? process.pid + "-" + (isForgetful ? 1 : ++last) : isForgetful));
  }).listen(process.env.PORT);`;
const ids = defineSystem({
  name: "ids",
  command: [process.execPath, "--eval", IDS],
  client: class {
    constructor(node) {
      this.node = node;
    }
    async generate() {
      return (await fetch(this.node.url)).json();
    }
  },
});
const put = (path) => (node) => fetch(`${node.url}${path}`, { method: "PUT" });
const isForgetful = async (node) => (await fetch(`${node.url}/state`)).json();
const forgetful = defineFault({
  name: "forgetful",
  inject: put("/forgetful"),
  verify: isForgetful,
  heal: put("/well"),
});
const options = { system: ids, workload: "unique-ids", nodeCount: 2, timeLimit: 5, out };

test("a custom fault is injected and healed alongside others, and its effect is found", async () => {
  const { valid, verdict } = await run({ ...options, nemesis: ["pause", forgetful] });
  expect(valid).toBe(false);
  const { healed, installed, verified } = verdict.nemesis.forgetful;
  expect(installed).toBeGreaterThan(0);
  expect([healed, verified]).toEqual([installed, installed]);
});

test("a fault that never takes effect makes the run inconclusive", async () => {
  const ineffective = defineFault({ ...forgetful, name: "ineffective", inject: () => {} });
  const { reason, valid } = await run({ ...options, timeLimit: 3, nemesis: [ineffective] });
  expect(valid).toBe("unknown");
  expect(reason).toContain("ineffective");
});

test.each([
  ["while-active", true],
  ["never", false],
  [undefined, "unknown"],
])("with explainsCrashes %s, a panic during a fault has the result %s", async (explains, valid) => {
  const inject = (node) => put("/forgetful")(node).then(() => put("/panic")(node));
  const panics = defineFault({ ...forgetful, inject, explainsCrashes: explains });
  const { verdict } = await run({ ...options, timeLimit: 3, nemesis: [panics] });
  expect(verdict.checkers.logs.valid).toBe(valid);
});

test("a custom fault can be injected manually, and is healed at the end of the test", async () => {
  const seen = [];
  const requested = { system: ids, nodeCount: 2, timeLimit: undefined, out };
  const { summary } = await withCluster(requested, async ({ inject, kill, nodes }) => {
    await expect(kill("n1", "n3")).rejects.toThrow("There is no node 'n3'");
    await inject(forgetful, { nodes: ["n2"] });
    seen.push(await isForgetful(nodes[0]), await isForgetful(nodes[1]));
  });
  expect(seen).toEqual([false, true]);
  expect(summary).toMatch(/forgetful 1: .*verified and healed/);
});

test("built-in and invalid names are rejected", () => {
  expect(() => defineFault({ ...forgetful, name: "kill" })).toThrow("name of a built-in fault");
  expect(() => defineFault({ ...forgetful, name: "Slow it" })).toThrow(
    "Invalid fault name 'Slow it'",
  );
});

test("an invalid explainsCrashes is rejected", () => {
  expect(() => defineFault({ ...forgetful, explainsCrashes: true })).toThrow(
    "invalid explainsCrashes: true",
  );
});
