import { expect, test } from "vitest";
import { committedIn } from "./fetch.ts";

const MARKER = null;

/** @param batches each is a producer and its message, at consecutive offsets. */
function logOf(...batches) {
  return batches.map(([producerId, message], offset) => ({
    producerId,
    firstOffset: BigInt(offset),
    lastOffsetDelta: 0,
    attributes: message === MARKER ? 0x30 : 0x10,
    records: [{ offsetDelta: 0, value: Buffer.from(JSON.stringify(message)) }],
  }));
}

test("an abort hides only its own producer's messages, from its first offset to its marker", () => {
  const records = logOf(
    [1n, "before"],
    [1n, MARKER],
    [1n, "aborted"],
    [2n, "other"],
    [1n, MARKER],
    [1n, "after"],
  );
  const abortedTransactions = [{ producerId: 1n, firstOffset: 2n }];
  const { msgs, ...range } = committedIn({ records, abortedTransactions, highWatermark: 6n }, 0);
  expect(Object.fromEntries(msgs)).toEqual({ 0: "before", 3: "other", 5: "after" });
  expect(range).toEqual({ from: 0, next: 6, end: true });
});

test("an open transaction is not the end of the log", () => {
  const blocked = { abortedTransactions: [], highWatermark: 6n };
  expect(committedIn(blocked, 4)).toEqual({ from: 4, next: 4, msgs: [], end: false });
});
