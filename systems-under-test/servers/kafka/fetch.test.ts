import { expect, test } from "vitest";
import { BrokerError } from "./brokers.ts";
import { committedIn, fetchAll } from "./fetch.ts";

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

test("a read leaves a deposed leader, unless it is meant for that replica", async () => {
  const leader = logOf([1n, "old"], [1n, "new"]);
  let records = leader.slice(0, 1);
  const fetch = () => ({
    responses: [{ partitions: [{ records, highWatermark: records.length }] }],
  });
  const listOffsets = () => {
    if (records === leader) return;
    // After an error, `Brokers` looks up the leader again.
    records = leader;
    throw new BrokerError({ apiId: "NOT_LEADER_OR_FOLLOWER" });
  };
  const kafka = {
    fetchV12: { api: { async: fetch } },
    listOffsetsV8: { api: { async: listOffsets } },
  };
  const brokers = { send: async (_, request) => request(kafka) };
  expect(await fetchAll(brokers, "k", ["home"])).toEqual(["old"]);
  expect(await fetchAll(brokers, "k")).toEqual(["old", "new"]);
});
