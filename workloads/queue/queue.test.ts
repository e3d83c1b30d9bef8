import { expect, test } from "vitest";
import { SETTLE_MS } from "../../harness/checkers/consistency/convergence/settling.ts";
import { limit } from "../../harness/generator/index.ts";
import { perfect, quick } from "../../harness/generator/testing/simulate.ts";
import { untilEmpty } from "../final-reads/until-empty.ts";
import { queue } from "./queue.ts";

const OPTIONS = {
  seed: 1,
  nodes: ["n1", "n2"],
  concurrency: 2,
  keyCount: 3,
  valueCount: null,
  callTimeoutMs: 1_000,
  settings: {},
};

test("each element is enqueued once, a seed always gives the same operations", () => {
  const ops = quick(limit(400, queue.generator(OPTIONS)), { threads: [0, 1] });
  const enqueued = ops.filter(({ f }) => f === "enqueue").map(({ value }) => value);
  expect(enqueued.length).toBeGreaterThan(150);
  expect(new Set(enqueued).size).toBe(enqueued.length);
  expect(new Set(ops.map(({ f }) => f))).toEqual(new Set(["enqueue", "dequeue"]));
  expect(new Set(ops.map(({ key }) => key))).toEqual(new Set([0, 1, 2]));
  expect(quick(limit(400, queue.generator(OPTIONS)), { threads: [0, 1] })).toEqual(ops);
});

test("a drain continues through failures until the queue is empty", () => {
  const responses = [
    { type: "ok", value: 5 },
    { type: "fail", value: null },
    { type: "info", value: null },
    { type: "ok", value: 6 },
    { type: "ok", value: null },
  ] as const;
  const outcome = (_: unknown, nth: number) => responses[nth] ?? { type: "ok", value: null };
  const dequeues = untilEmpty({ f: "dequeue", key: "k", value: null }, (taken) => taken !== null);
  expect(quick(dequeues, { threads: [0], outcome })).toHaveLength(responses.length);
});

test("every client drains every queue after the settling period", () => {
  const drain = queue.finalGenerator(OPTIONS);
  if (!drain) throw new Error("queues are drained");
  const takes = perfect(drain, { threads: [0, 1], outcome: () => ({ type: "ok", value: null }) });
  const who = takes.map(({ thread, key }) => `${thread} ${key}`).sort();
  expect(who).toEqual(["0 0", "0 1", "0 2", "1 0", "1 1", "1 2"]);
  for (const { f, time } of takes) {
    expect(f).toBe("dequeue");
    expect(time).toBeGreaterThanOrEqual(SETTLE_MS * 1e6);
  }
});
