import { once } from "node:events";
import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { afterAll, expect, test } from "vitest";
import { LOG_LIMIT_BYTES } from "../cluster/common/log-limit.ts";
import { random } from "../core/random.ts";
import { compiledEntry } from "../node/compiled-entry.ts";

/** Fifty times the operations of a default run. The nightly tests set this to several hours' worth. */
const OPERATIONS = Number(process.env.FAULTLINE_OPERATIONS ?? 200_000);

const MAIN = compiledEntry("harness/cli/main.js");
const FLOOD = fileURLToPath(new URL("fixtures/flood.mjs", import.meta.url));
const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-limits-")));
afterAll(() => rmSync(cwd, { recursive: true }));

/** Runs the CLI with this heap limit. */
const faultline = (megabytes, ...args) =>
  execa(process.execPath, [`--max-old-space-size=${megabytes}`, MAIN, ...args], {
    cwd,
    reject: false,
    stdin: "ignore",
  });

test("a million keys fit into little memory", async () => {
  const args = ["--on", "sim", "--key-count", "1000000", "--time-limit", "4", "--nemesis", "none"];
  const { exitCode, stderr } = await faultline(150, "run", "raft-kv", ...args);
  expect(exitCode, stderr).toBe(0);
});

test("a run that is short of memory stops early and is checked", async () => {
  const args = ["--on", "sim", "--rate", "5000", "--time-limit", "3600", "--nemesis", "none"];
  const more = ["--workload", "list-append", "--seed", "1", "--out", "outgrown", "--json"];
  const run = await faultline(64, "run", "reference-store", ...args, ...more);
  expect(run.exitCode, run.stderr).toBe(0);
  const verdict = JSON.parse(readFileSync(join(cwd, "outgrown/latest/verdict.json"), "utf8"));
  expect(verdict.interrupted).toBe(false);
  expect(verdict.ops.total.ok).toBeGreaterThan(1_000);
  expect(verdict.notTested).toContainEqual(
    expect.objectContaining({
      kind: "time-limit",
      hint: expect.stringContaining("--max-old-space-size=128"),
    }),
  );
});

test("a checker that times out gives UNKNOWN", async () => {
  const chance = random(4, "swaps");
  const swaps = Array.from({ length: 160 }, (_, process) => ({
    process,
    f: "cas",
    key: 0,
    value: [chance.below(80), process % 80],
  }));
  const write = { process: 160, f: "write", key: 0, value: 0 };
  const reads = Array.from({ length: 30 }, () => ({
    ...write,
    f: "read",
    value: chance.below(80),
  }));
  const lines = [
    { ...write, type: "invoke" },
    { ...write, type: "ok" },
    ...swaps.map((op) => ({ ...op, type: "invoke" })),
    ...reads.flatMap((op) => [
      { ...op, type: "invoke", value: null },
      { ...op, type: "ok" },
    ]),
  ];
  const text = lines.map((op, index) => JSON.stringify({ index, time: index, ...op })).join("\n");
  writeFileSync(join(cwd, "hard.jsonl"), text);
  // Without a time limit, each search of this history takes more than ten minutes.
  const flags = ["--model", "cas-register", "--checker-timeout", "0.2", "--json"];
  const { exitCode, stdout, stderr } = await faultline(150, "check", "hard.jsonl", ...flags);
  expect(exitCode, stderr).toBe(2);
  expect(JSON.parse(stdout).valid).toBe("unknown");
});

test("values that are nested too deeply are rejected with their line number", async () => {
  const value = `${"[".repeat(1_001)}${"]".repeat(1_001)}`;
  const line = `{"process":0,"type":"invoke","f":"write","value":${value}}`;
  writeFileSync(join(cwd, "deep.jsonl"), `${line}\n`);
  const { exitCode, stderr } = await faultline(60, "check", "deep.jsonl");
  expect(stderr).toMatch(/deep\.jsonl:1: .*1,?000/);
  expect(exitCode).toBe(254);
});

test.each(["stderr", "lines", "line"])(
  "a node that floods its output (%s) does not affect memory, disk use or the verdict",
  async (where) => {
    const run = ["run", "--bin", process.execPath, "-w", "lin-kv", "--node-count", "1"];
    const out = ["--rate", "200", "--time-limit", "20", "--json", "--out", where];
    const flood = ["--", FLOOD, where, "200"];
    const { exitCode, stdout, stderr } = await faultline(150, ...run, ...out, ...flood);
    expect(exitCode, stderr).toBe(0);
    const { incidents } = JSON.parse(stdout);
    expect(incidents.length > 0).toBe(where !== "stderr");
    const files = readdirSync(join(cwd, where), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => statSync(join(entry.parentPath, entry.name)).size);
    expect(Math.max(...files)).toBeLessThan(LOG_LIMIT_BYTES);
  },
);

test("messages to a node that never reads are buffered up to 64 MiB only", async () => {
  const kilobytes = 400_000;
  const limited = ["-c", `ulimit -d ${kilobytes}; exec "$0" "$@"`, process.execPath, MAIN];
  const run = ["run", "--bin", process.execPath, "-w", "lin-kv", "--node-count", "2"];
  const flags = ["--concurrency", "1", "--rate", "50", "--time-limit", "20", "--json"];
  const flood = ["--", FLOOD, "messages", "400"];
  const options = { cwd, reject: false, stdin: "ignore" };
  const { exitCode, stderr } = await execa("sh", [...limited, ...run, ...flags, ...flood], options);
  // On a busy machine the run may be UNKNOWN. Running out of memory would give neither exit code.
  expect([0, 2], stderr).toContain(exitCode);
});

/** Writes a history in which clients alternate between a write and a read of that value. */
function writeOperations(file, count) {
  let lines = [];
  for (let at = 0; at < count; at++) {
    const [key, value] = [Math.floor(at / 2) % 5, Math.floor(at / 2)];
    const op = { process: at % 10, f: at % 2 === 0 ? "write" : "read", key };
    const invoke = { index: 2 * at, time: 2_000_000 * at, ...op, type: "invoke" };
    const ok = { index: 2 * at + 1, time: 2_000_000 * at + 1_000_000, ...op, type: "ok", value };
    lines.push(JSON.stringify({ ...invoke, value: at % 2 === 0 ? value : null }));
    lines.push(JSON.stringify(ok));
    if (lines.length < 10_000 && at < count - 1) continue;
    appendFileSync(file, `${lines.join("\n")}\n`);
    lines = [];
  }
}

test("a register history is checked in constant memory", async () => {
  writeOperations(join(cwd, "registers.jsonl"), OPERATIONS);
  const { exitCode, stdout, stderr } = await faultline(60, "check", "registers.jsonl", "--json");
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout).valid).toBe(true);
});

test("the files of a long run stay small enough to be opened", async () => {
  await faultline(150, "run", "raft-kv", "--on", "sim", "--time-limit", "1", "--nemesis", "none");
  const latest = join(cwd, "results", "latest");
  writeFileSync(join(latest, "history.jsonl"), "");
  writeOperations(join(latest, "history.jsonl"), OPERATIONS);
  const megabytes = 100 + OPERATIONS / 10_000;
  const { exitCode, stdout, stderr } = await faultline(megabytes, "check", latest, "--json");
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout).ops.total.ok).toBe(OPERATIONS);
  const sizeOf = (name) => statSync(join(latest, name)).size / 2 ** 20;
  expect(sizeOf("report.html")).toBeLessThan(4);
  expect(sizeOf("verdict.json")).toBeLessThan(1);
});

test("serve handles repeated requests in constant memory", async () => {
  await faultline(150, "run", "raft-kv", "--on", "sim", "--time-limit", "1", "--out", "served");
  const args = ["--max-old-space-size=40", MAIN, "serve", "served", "--port", "0"];
  const server = execa(process.execPath, args, { cwd, reject: false });
  const [line] = await once(server.stdout, "data");
  const url = String(line).trim();
  const pages = ["", "latest/report.html", "latest/live"].map((path) => new URL(path, url));
  let bytes = 0;
  while (bytes < 100 * 2 ** 20)
    for (const page of pages) bytes += (await (await fetch(page)).arrayBuffer()).byteLength;
  server.kill("SIGINT");
  expect((await server).exitCode).toBe(0);
});
