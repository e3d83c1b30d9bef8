import { Writable } from "node:stream";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { noteOp } from "../core/history/notes.ts";
import type { Op } from "../core/history/op.ts";
import { startProgress } from "./progress.ts";

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubEnv("CI", "");
  vi.stubEnv("TERM", "xterm");
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

/** Progress on a stream that records its writes. */
function setUp(isTTY: boolean) {
  const written: string[] = [];
  const stream = new Writable({
    write(chunk, _encoding, done) {
      written.push(String(chunk));
      done();
    },
  });
  Object.assign(stream, { isTTY, columns: 60 });
  return { progress: startProgress(stream as unknown as NodeJS.WriteStream), written };
}

const ok: Op = { index: 1, time: 2e9, process: 0, type: "ok", f: "read", value: 1 };
const fault = (phase: "start" | "stop", outcome: string): Op => ({
  index: 2,
  time: 3e9,
  process: "nemesis",
  type: "info",
  f: phase,
  value: { fault: "kill", phase, outcome, target: "one", nodes: ["n1"], description: "killed n1" },
});

test("tutorial: without a terminal, prints a line every five seconds", () => {
  const { progress, written } = setUp(false);
  progress.onPhase("faults");
  progress.onOp(ok);
  progress.onOp(fault("start", "installed"));
  vi.advanceTimersByTime(5_000);
  progress.onOp(fault("stop", "healed"));
  vi.advanceTimersByTime(5_000);
  progress.stop();
  expect(written).toEqual([
    "  3 s  running   1 ok, 0 failed, 0 indeterminate  [killed n1]\n",
    "  3 s  running   1 ok, 0 failed, 0 indeterminate\n",
  ]);
});

test("on a terminal, redraws one line, truncates it to the width, and clears it at the end", () => {
  const { progress, written } = setUp(true);
  progress.onOp(fault("start", "installed"));
  vi.advanceTimersByTime(400);
  progress.stop();
  progress.stop();
  expect(written).toHaveLength(3);
  for (const text of written) {
    expect(text.startsWith("\r\x1b[2K")).toBe(true);
    expect(text.length).toBeLessThan(5 + 60);
    expect(text).not.toContain("\n");
  }
  expect(written.at(-1)).toBe("\r\x1b[2K");
});

test("node incidents, harness errors and failed faults are printed immediately", () => {
  const { progress, written } = setUp(false);
  const lines = Array.from({ length: 20 }, (_, line) => `    line ${line}`);
  const message = ["n2 exited with code 1", ...lines].join("\n");
  const incident = { note: "incident", node: "n2", kind: "exited", message } as const;
  progress.onOp({ index: 1, time: 1, ...noteOp(incident) });
  progress.onOp({ index: 2, time: 1, ...noteOp({ note: "problem", message: "disk full" }) });
  progress.onOp(fault("start", "failed"));
  progress.stop();
  expect(written).toEqual([
    `n2 exited with code 1\n    ...\n${lines.slice(14).join("\n")}\n`,
    "problem: disk full\n",
    "fault failed: kill: killed n1\n",
  ]);
});

test.each([
  ["Ruby", "x.rb:2:in `f': nil (TypeError)", "\tfrom x.rb:9:in `<main>'"],
  ["JavaScript", "TypeError: x is undefined", "    at f (file:///x.js:2:3)"],
  ["Go", "panic: runtime error", "main.(*node).handle(0xc000, {0x1, 0x2})"],
  ["Go", "panic: runtime error", "\t/home/x/main.go:20 +0x1d"],
])("a long %s stack trace is reduced to its error: %s", (_, error, frame) => {
  const { progress, written } = setUp(false);
  const lines = [error, ...Array.from({ length: 20 }, () => frame)].map((line) => `    ${line}`);
  const message = ["n0 exited with status 1 by itself.", ...lines].join("\n");
  const incident = { note: "incident", node: "n0", kind: "exited", message } as const;
  progress.onOp({ index: 1, time: 1, ...noteOp(incident) });
  progress.stop();
  expect(written).toEqual([`n0 exited with status 1 by itself.\n    ${error}\n`]);
});

test("bad output is shown once, and then only counted", () => {
  const { progress, written } = setUp(false);
  const garbage = (node: string) =>
    ({ note: "incident", node, kind: "bad-output", message: `${node} printed x` }) as const;
  for (const node of ["n1", "n1", "n2"])
    progress.onOp({ index: 1, time: 1, ...noteOp(garbage(node)) });
  progress.stop();
  expect(written).toEqual([
    "n1 printed x\n",
    "2 more incidents of this kind are in the history.\n",
  ]);
});
