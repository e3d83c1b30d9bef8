import type { fetchV12 } from "@platformatic/kafka";
import type { Json } from "../../../harness/core/values/json.ts";
import { BrokerError, type Brokers, type Target, topicOf } from "./brokers.ts";

const MAX_BYTES = 65_536;
const READ_UNCOMMITTED = 0;
const READ_COMMITTED = 1;
/** The replica id of a client. */
const CONSUMER = -1;
const LATEST = -1n;
/** The longest wait, the smallest and the largest response, the isolation level, and no fetch session. */
const FETCH_OPTIONS = [0, 0, MAX_BYTES, READ_COMMITTED, 0, -1] as const;
/** The attribute of a batch that commits or aborts a transaction. */
const IS_MARKER = 0x20;

export interface Fetched {
  readonly from: number;
  readonly next: number;
  readonly msgs: readonly (readonly [offset: number, message: Json])[];
  /** Whether `next` is the end of the log. */
  readonly end: boolean;
}

/** Returns the next committed messages of a key. */
export async function fetchFrom(
  brokers: Brokers,
  key: string,
  from: number,
  target: Target = ["leader", key],
): Promise<Fetched> {
  if (target[0] === "leader") await confirmLeader(brokers, key);
  const anyEpoch = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
  const range = { fetchOffset: BigInt(from), partitionMaxBytes: MAX_BYTES };
  const topics = [{ topicId: topicOf(key), partitions: [{ partition: 0, ...anyEpoch, ...range }] }];
  const { responses } = await brokers.send(target, (kafka, connection) =>
    kafka.fetchV12.api.async(connection, ...FETCH_OPTIONS, topics, [], ""),
  );
  const partition = responses[0]?.partitions[0];
  if (partition === undefined) throw new Error(`the response lacks the topic ${topicOf(key)}`);
  return committedIn(partition, from);
}

/**
 * A deposed leader keeps serving Fetch as a follower, and its shorter log would look like lost writes. It refuses ListOffsets,
 * which makes the client look up the leader again. A new leader refuses it too, until its high watermark has caught up.
 */
async function confirmLeader(brokers: Brokers, key: string): Promise<void> {
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: LATEST }];
  const topics = [{ name: topicOf(key), partitions }];
  const listOffsets = () =>
    brokers.send(["leader", key], (kafka, connection) =>
      kafka.listOffsetsV8.api.async(connection, CONSUMER, READ_UNCOMMITTED, topics),
    );
  await listOffsets().catch((thrown) => {
    if (!(thrown instanceof BrokerError && thrown.code === "NOT_LEADER_OR_FOLLOWER")) throw thrown;
    return listOffsets();
  });
}

/** A broker also returns aborted messages. It lists where each aborted transaction starts, and a marker ends it. */
export function committedIn(partition: fetchV12.FetchResponsePartition, from: number): Fetched {
  const aborted = new Set(partition.abortedTransactions);
  const msgs: [number, Json][] = [];
  let next = from;
  for (const batch of partition.records ?? []) {
    const first = Number(batch.firstOffset);
    const abort = [...aborted].find(
      ({ firstOffset, producerId }) => producerId === batch.producerId && firstOffset <= first,
    );
    if (batch.attributes & IS_MARKER) {
      if (abort) aborted.delete(abort);
    } else if (!abort)
      for (const { offsetDelta, value } of batch.records)
        msgs.push([first + offsetDelta, JSON.parse(String(value))]);
    next = first + batch.lastOffsetDelta + 1;
  }
  return { from, next, msgs, end: next >= partition.highWatermark };
}

/** Returns all committed messages of a key. A part of them would look like lost writes, so that is an error. */
export async function fetchAll(brokers: Brokers, key: string, target?: Target): Promise<Json[]> {
  const messages: Json[] = [];
  for (let from = 0; ; ) {
    const { end, msgs, next } = await fetchFrom(brokers, key, from, target);
    messages.push(...msgs.map(([, message]) => message));
    if (end) return messages;
    if (next <= from) throw new Error(`${topicOf(key)} cannot be read beyond offset ${from}`);
    from = next;
  }
}
