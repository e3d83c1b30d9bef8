import { readFile } from "node:fs/promises";
import http from "node:http";
import net from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { WATCHDOG_VARIABLE } from "./event-loop.ts";
import { runPrograms } from "./testing/run-programs.ts";

const savedSetTimeout = setTimeout;

test.each([
  ["child_process.execSync", 'require("node:child_process").execSync("true")'],
  ["worker_threads.Worker", 'new (require("node:worker_threads").Worker)("", { eval: true })'],
  ["cluster.fork", 'require("node:cluster").fork()'],
  ["the native addon", 'require("./addon.node")'],
  ["dgram.createSocket", 'require("node:dgram").createSocket("udp4")'],
  ["a real socket, to 127.0.0.1:1", 'require("node:net").connect(1, "127.0.0.1")'],
  ["a real socket, to localhost:1", 'fetch("http://localhost:1").catch(() => {})'],
  ["a worker thread or a message port", "new MessageChannel().port1.close()"],
  ["a busy loop that waits for the clock", "for (const end = Date.now() + 1; Date.now() < end; );"],
])("refuses %s with its line, even if the program catches the error", async (what, statement) => {
  const run = runPrograms({
    files: { "main.cjs": `\ntry { ${statement} } catch {}`, "addon.node": "" },
  });
  await expect(run).rejects.toThrow(new RegExp(`^n1 used ${what}.* at \\S*main\\.cjs:2:\\d+,`));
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
    new RegExp(`^The client used ${what}.* at \\S*escapes\\.test\\.ts:`),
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
