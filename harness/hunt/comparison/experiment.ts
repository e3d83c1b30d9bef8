import type { Schedule, ScheduledOperation } from "../../core/faults/schedule.ts";
import type { NodeId } from "../../core/ids.ts";
import { random, type Seed } from "../../core/random.ts";

export const NODES: readonly NodeId[] = ["n1", "n2", "n3", "n4", "n5"];
export const LATENCY_MS = 10;

/** A client's requests are farther apart than its timeout, so a slow system gets the same requests as a fast one. */
export const CLIENT_COUNT = 40;
export const CALL_TIMEOUT_MS = 500;
const CLIENT_INTERVAL_MS = 640;

/** Keys below this number are read and overwritten. Each other key is written once, and read at the end. */
export const HOT_KEYS = 3;

/** Latency is measured in this period, after the first election and before the first fault. */
export const HEALTHY = { fromMs: 1_000, toMs: 4_000 } as const;

/** Each node is in a minority at least once, so a leader is cut off wherever it starts. */
export const PARTITIONS = [
  { fromMs: 4_000, toMs: 7_000, minority: ["n1", "n2"] },
  { fromMs: 9_000, toMs: 12_000, minority: ["n3", "n4"] },
  { fromMs: 14_000, toMs: 17_000, minority: ["n5", "n1"] },
] as const satisfies readonly { fromMs: number; toMs: number; minority: readonly NodeId[] }[];

const KILL = {
  fault: "kill",
  startAtMs: 19_000,
  stopAtMs: 21_000,
  value: { nodes: ["n2"] },
} as const;
export const END_MS = 22_000;
/** Replicas get the same five seconds to converge as in other runs. */
export const FINAL_READS_MS = END_MS + 5_000;
const FINAL_READ_INTERVAL_MS = 5;

/** The requests and faults that every system gets. systems-under-test/README.md describes them. */
export function experimentSchedule(seed: Seed): Schedule {
  const stream = random(seed, "comparison");
  const gapMs = CLIENT_INTERVAL_MS / CLIENT_COUNT;
  const count = Math.floor((END_MS - HEALTHY.fromMs) / gapMs);
  const requests = Array.from({ length: count }, (_, n): ScheduledOperation => {
    const when = { atMs: HEALTHY.fromMs + n * gapMs, thread: n % CLIENT_COUNT };
    const key = stream.below(HOT_KEYS);
    if (stream.chance(1, 2)) return { ...when, f: "read", key, value: null };
    return { ...when, f: "write", key: stream.chance(1, 2) ? key : HOT_KEYS + n, value: n };
  });
  const finalReads = requests
    .filter(({ key }) => Number(key) >= HOT_KEYS)
    .map((write, n) => ({
      ...write,
      atMs: FINAL_READS_MS + n * FINAL_READ_INTERVAL_MS,
      thread: n % CLIENT_COUNT,
      f: "read",
      value: null,
    }));
  const partitions = PARTITIONS.map(({ fromMs, minority, toMs }) => {
    const isMinority = (node: NodeId): boolean => minority.some((each) => each === node);
    const blockedBy = (to: NodeId) => NODES.filter((from) => isMinority(from) !== isMinority(to));
    const grudge = Object.fromEntries(NODES.map((node) => [node, blockedBy(node)]));
    return { fault: "partition", startAtMs: fromMs, stopAtMs: toMs, value: { grudge } } as const;
  });
  return { operations: [...requests, ...finalReads], faults: [...partitions, KILL] };
}
