import { expect, test } from "vitest";
import type { GeneratorEvent } from "./generator.ts";
import { any, emit, limit, repeat, restAfter, synchronize } from "./index.ts";
import { brief } from "./testing/brief.ts";
import { perfect, type Simulation, simulate } from "./testing/simulate.ts";

const reads = repeat(emit({ f: "read" }));
const isFailure = ({ type }: GeneratorEvent) => type === "fail";
const tired = (g = reads) => restAfter(isFailure, 5, g);

/** This thread's first operation fails, and all other operations succeed. */
const failsOnce = (thread: number): Simulation => ({
  outcome: (op, nth) => ({ type: op.thread === thread && nth === 0 ? "fail" : "ok" }),
  latencyNs: () => 2_000_000,
});

test("tutorial: a thread whose operation failed gets no operations for a while", () => {
  expect(brief(perfect(limit(4, tired()), { threads: [0], ...failsOnce(0) }))).toEqual([
    "0 w0 read",
    "7ms w0 read",
    "9ms w0 read",
    "11ms w0 read",
  ]);
});

test("the other threads continue in the meantime", () => {
  const lines = perfect(limit(7, tired()), failsOnce(0)).map(({ thread, time }) => [thread, time]);
  const timesOf = (wanted: number) =>
    lines.filter(([thread]) => thread === wanted).map(([, time]) => Number(time) / 1e6);
  expect(timesOf(0)).toEqual([0, 7]);
  expect(timesOf(1)).toEqual([0, 2, 4, 6, 8]);
});

test("a paused thread is free for other generators", () => {
  const busy = any(limit(2, tired()), emit({ f: "other" }));
  const lines = simulate(busy, { threads: [0], ...failsOnce(0) });
  expect(brief(lines.filter(({ type }) => type === "invoke"))).toEqual([
    "0 w0 read",
    "2ms w0 other",
    "7ms w0 read",
  ]);
});

test("a barrier also waits for paused threads", () => {
  const g = limit(3, tired(any(limit(2, reads), synchronize(emit({ f: "last" })))));
  expect(brief(perfect(g, failsOnce(1))).at(-1)).toMatch(/^7ms w\d last$/);
});
