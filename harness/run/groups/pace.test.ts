import { expect, test } from "vitest";
import { ThreadTable } from "../../generator/context.ts";
import { emitEach } from "../../generator/index.ts";
import { paced } from "./pace.ts";

const fault = (outcome) => ({
  thread: "kill",
  type: "info",
  value: {
    fault: "kill",
    phase: "start",
    target: "one",
    outcome,
    nodes: [],
    description: "",
    evidence: null,
  },
});

/** @param events by their millisecond. @returns the times of the operations. */
function sentMs(pace, events, untilMs) {
  const table = new ThreadTable([0]);
  let reads = paced(
    { fromMs: 0, rate: 1, seed: 1, ...pace },
    emitEach(() => ({ f: "read" })),
  );
  const sent = [];
  for (let ms = 0; ms < untilMs; ms++) {
    const context = table.context(ms * 1e6);
    if (events[ms]) reads = reads.update(context, { ...events[ms], time: ms * 1e6 });
    const next = reads.next(context);
    if (next.kind === "done") break;
    if (next.kind === "op") sent.push(ms);
    reads = next.rest;
  }
  return sent;
}

const between = (sent, from, to) => sent.filter((ms) => from <= ms && ms < to).length;

test("requests gather after a fault and when writes resume, and are rare otherwise", () => {
  const write = { thread: 0, type: "ok", f: "write" };
  const events = { 5000: fault("installed"), 8000: write, 12000: write };
  const sent = sentMs({ surge: 6 }, events, 13_000);
  for (const ms of [5_000, 8_000]) expect(between(sent, ms, ms + 500)).toBeGreaterThan(7);
  for (const ms of [4_500, 7_500, 12_000]) expect(between(sent, ms, ms + 500)).toBeLessThan(4);
});

test("a burst lasts only while a fault is active, and only for its operations", () => {
  const events = { 100: fault("installed"), 200: fault("healed"), 300: fault("installed") };
  const sent = sentMs({ rate: 200, duringFaults: true, maxOperations: 50 }, events, 2_000);
  expect([between(sent, 0, 100), between(sent, 200, 300), sent.length]).toEqual([0, 0, 50]);
  expect(between(sent, 100, 200)).toBeGreaterThan(10);
});
