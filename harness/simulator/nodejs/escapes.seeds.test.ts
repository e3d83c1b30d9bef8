import { readFile } from "node:fs/promises";
import http from "node:http";
import net from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { WATCHDOG_VARIABLE } from "../engine/watchdog.ts";
import { runPrograms } from "./testing/run-programs.ts";

const savedSetTimeout = setTimeout;

const REFUSED = [
  ["child_process.execSync", 'require("node:child_process").execSync("true")'],
  ["cluster.fork", 'require("node:cluster").fork()'],
  ["dgram.Socket.bind", 'require("node:dgram").createSocket("udp4").bind(0, "127.0.0.1")'],
  ["a real socket, to 127.0.0.1:1", 'require("node:net").connect(1, "127.0.0.1")'],
  ["a real socket, to localhost:1", 'fetch("http://localhost:1")'],
  ["v8.writeHeapSnapshot", 'require("node:v8").writeHeapSnapshot(__dirname + "/heap")'],
  ["process.report.writeReport", 'process.report.writeReport(__dirname + "/report")'],
  ["process.binding", 'process.binding("fs")'],
  ["wasi.WASI", 'new (require("node:wasi").WASI)({ version: "preview1" })'],
  ["Atomics.wait", "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)"],
];

test.each(REFUSED)("ends the run with the line that needs %s", async (what, statement) => {
  const run = runPrograms({ files: { "main.cjs": `\n${statement}` } });
  await expect(run).rejects.toThrow(new RegExp(`^n1 used ${what}.* at \\S*main\\.cjs:2:\\d+,`));
});

test("a program that does without a profiler or a child process as it loads is not affected", async () => {
  const { incidents, lines } = await runPrograms({
    files: {
      "main.cjs": `
        for (const probe of [() => require("pprof/addon.node"), () => require("child_process").execSync("true")])
          try { probe(); } catch (error) { console.log(error.code); }
        new (require("tls").TLSSocket)(new (require("stream").PassThrough)());
        setInterval(() => {}, 1e4);`,
      "node_modules/pprof/addon.node": "",
    },
  });
  expect(lines).toEqual(["ERR_NOT_SIMULATED", "ERR_NOT_SIMULATED"]);
  expect(incidents).toEqual([]);
});

test("any other refusal that the program catches is recorded once, and the run goes on", async () => {
  const { endings, incidents } = await runPrograms(`
    import net from "node:net";
    setInterval(() => net.connect(1, "127.0.0.1").on("error", () => {}), 1e4);`);
  expect(endings).toEqual([]);
  expect(incidents).toEqual([expect.stringMatching(/^n1 used a real socket.*main\.mjs:3:/)]);
});

test("a Unix socket that the node does not have gives ENOENT", async () => {
  const { incidents, lines } = await runPrograms(`
    import net from "node:net";
    net.connect(import.meta.dirname + "/none.sock").on("error", (error) => console.log(error.code));
    setInterval(() => {}, 1e4);`);
  expect([lines, incidents]).toEqual([["ENOENT"], []]);
});

test("a program that exits because of a refusal ends the run with it", async () => {
  const run = runPrograms('fetch("http://localhost:1").catch(() => process.exit(1));');
  await expect(run).rejects.toThrow(/^n1 used a real socket/);
});

test("a busy loop that waits for the clock ends the run, even if the program catches the error", async () => {
  const run = runPrograms("try { for (const end = Date.now() + 1; Date.now() < end; ); } catch {}");
  await expect(run).rejects.toThrow(/^n1 used a busy loop that waits for the clock at \S*main/);
});

test("names the import statement, the package, and the source of a built file", async () => {
  const fast = {
    "node_modules/fast/index.js": 'require("cluster").fork();',
  };
  await expect(runPrograms({ files: { "main.mjs": '\nimport "fast";', ...fast } })).rejects.toThrow(
    /main\.mjs:2:8 \(through .*the package fast$/,
  );
  const files = {
    "dist/main.js": 'require("fast");\n//# sourceMappingURL=main.js.map',
    "dist/main.js.map":
      '{ "version": 3, "sources": ["../src/main.ts"], "names": [], "mappings": "AAIA" }',
  };
  await expect(runPrograms({ files: { ...files, ...fast } })).rejects.toThrow(/src\/main\.ts:5:1 /);
});

test("names the user's line and the package through which it escaped", async () => {
  const run = runPrograms({
    files: {
      "main.ts": 'import run from "runner";\ntype Unused = 1;\nrun();',
      "node_modules/runner/index.js":
        'module.exports = () => require("child_process").spawn("true");',
    },
  });
  await expect(run).rejects.toThrow(
    /main\.ts:3:1 \(through \S*node_modules\/runner\/index\.js:1:\d+\)/,
  );
});

test.each([
  ["a real timer", async () => clearTimeout(savedSetTimeout(() => {}))],
  ["a real file", () => readFile(new URL(import.meta.url))],
])("refuses %s in a client", async (what, drive) => {
  const run = runPrograms({ files: { "main.mjs": "" }, drive });
  await expect(run).rejects.toThrow(
    new RegExp(`^The client used ${what}.* at \\S*escapes\\.seeds\\.test\\.ts:`),
  );
});

test.each([
  ["a timer", "setTimeout(() => { for (;;); });"],
  ["microtasks", "for (;;) await null;"],
])("the watchdog stops a busy loop in %s", async (_, loop) => {
  vi.stubEnv(WATCHDOG_VARIABLE, "0.3");
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(runPrograms(loop)).rejects.toThrow("is in a busy loop: the watchdog stopped it");
  vi.unstubAllEnvs();
  expect((await runPrograms("console.log(await 1)")).lines).toEqual(["1"]);
});

test("other code in the process keeps real time during a run, and the patches are removed", async () => {
  const patched = () => [
    setTimeout,
    Date,
    Date.now,
    Math.random,
    fetch,
    process.emit,
    net.Socket.prototype.connect,
  ];
  const descriptors = () => [
    Object.getOwnPropertyDescriptor(http, "globalAgent"),
    Object.getOwnPropertyDescriptor(globalThis, "process"),
  ];
  await runPrograms("");
  const before = [patched(), descriptors()];
  const seen: { pid: number; isPatched: boolean; isReal: boolean }[] = [];
  const { now } = Date;
  let isRunning = true;
  const watch = () => {
    seen.push({
      pid: process.pid,
      isPatched: Date.now !== now,
      isReal: Math.abs(Date.now() - now()) < 60_000,
    });
    if (isRunning) setImmediate(watch);
  };
  watch();
  await runPrograms('for (const _ of "abc") await crypto.subtle.digest("SHA-1", Buffer.alloc(1));');
  isRunning = false;
  expect(seen.some(({ isPatched }) => isPatched)).toBe(true);
  expect(seen.every(({ isReal, pid }) => isReal && pid === process.pid)).toBe(true);
  expect([patched(), descriptors()]).toEqual(before);
});
