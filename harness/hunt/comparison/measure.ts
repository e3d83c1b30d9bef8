import { stalenessIn } from "../../checkers/catalog.ts";
import type { History } from "../../core/history/history.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import {
  CALL_TIMEOUT_MS,
  CLIENT_COUNT,
  FINAL_READS_MS,
  HEALTHY,
  HOT_KEYS,
  NODES,
  PARTITIONS,
} from "./experiment.ts";

export interface Share {
  count: number;
  of: number;
}

/** Totals over the runs of one configuration. */
export interface Measurement {
  /** Of the acknowledged writes to write-once keys whose final read succeeded, those that it did not return. */
  readonly lostWrites: Share;
  /** The acknowledged writes to write-once keys whose final read failed. */
  readonly unreadWrites: number;
  readonly staleReads: Share;
  readonly maxStalenessMs: number;
  /** Without faults. Null if no such operation succeeded. */
  readonly medianReadMs: number | null;
  readonly medianWriteMs: number | null;
  /** The requests during partitions that succeeded without leaving the client's side. */
  readonly served: Readonly<Record<"majority" | "minority", Record<"read" | "write", Share>>>;
}

/**
 * Measures histories of `experimentSchedule`.
 * @param asksAllNodes whether clients send each request to all nodes, and so belong to no side of a partition.
 */
export function measure(histories: readonly History[], asksAllNodes: boolean): Measurement {
  const requests = histories.flatMap(requestsOf);
  const staleMs = histories.flatMap(stalenessMs);
  const medianMs = (f: string): number | null => {
    const healthy = requests.filter((it) => it.f === f && it.isOk && it.endMs < HEALTHY.toMs);
    const sorted = healthy.map(({ endMs, startMs }) => endMs - startMs).sort((a, b) => a - b);
    return sorted[sorted.length >> 1] ?? null;
  };
  const outcomes = histories.flatMap(writeOnceOutcomes);
  const read = outcomes.filter((outcome) => outcome !== "unread");
  const oneSided = asksAllNodes ? [] : requests;
  const side = (isMinority: boolean) => ({
    read: served(oneSided, "read", isMinority),
    write: served(oneSided, "write", isMinority),
  });
  return {
    lostWrites: { count: read.filter((outcome) => outcome === "lost").length, of: read.length },
    unreadWrites: outcomes.length - read.length,
    staleReads: { count: staleMs.filter((ms) => ms > 0).length, of: staleMs.length },
    maxStalenessMs: staleMs.reduce((most, ms) => Math.max(most, ms), 0),
    medianReadMs: medianMs("read"),
    medianWriteMs: medianMs("write"),
    served: { majority: side(false), minority: side(true) },
  };
}

function requestsOf({ operations }: History) {
  return operations.map(({ completion, invoke }) => ({
    f: invoke.f,
    key: Number(invoke.key),
    isOk: completion?.type === "ok",
    result: completion?.value ?? null,
    startMs: invoke.time / NS_PER_MS,
    endMs: (completion?.time ?? Number.POSITIVE_INFINITY) / NS_PER_MS,
    // A process that replaces another has the same number modulo the number of clients.
    home: NODES[(Number(invoke.process) % CLIENT_COUNT) % NODES.length],
    servedBy: completion?.node,
  }));
}

function writeOnceOutcomes(history: History): readonly ("kept" | "lost" | "unread")[] {
  const succeeded = requestsOf(history).filter(({ isOk, key }) => isOk && key >= HOT_KEYS);
  const reads = new Map(succeeded.filter(({ f }) => f === "read").map((it) => [it.key, it.result]));
  return succeeded
    .filter(({ f }) => f === "write")
    .map(({ key }) => (!reads.has(key) ? "unread" : reads.get(key) === null ? "lost" : "kept"));
}

function stalenessMs(history: History): readonly number[] {
  return stalenessIn(history)
    .filter(({ read }) => read.callNs < FINAL_READS_MS * NS_PER_MS)
    .map(({ ms }) => ms);
}

/** Partitions cut only the links between nodes, so a client could follow a redirect to the other side. */
function served(requests: ReturnType<typeof requestsOf>, f: string, isMinority: boolean): Share {
  const share = { count: 0, of: 0 };
  for (const { fromMs, minority, toMs } of PARTITIONS) {
    const isOnSide = (node?: NodeId) => minority.some((each) => each === node) === isMinority;
    for (const request of requests) {
      const { endMs, home, isOk, servedBy, startMs } = request;
      if (request.f !== f || startMs < fromMs || !isOnSide(home)) continue;
      // A request that the heal overtakes says nothing about the partition.
      if (startMs >= toMs - CALL_TIMEOUT_MS) continue;
      share.of++;
      if (isOk && endMs < toMs && isOnSide(servedBy)) share.count++;
    }
  }
  return share;
}
