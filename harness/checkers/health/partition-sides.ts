import { explicitPartitionSchema } from "../../core/faults/explicit-values.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { PARTITION_SIDES_CHECKER, type PartitionSides } from "../../core/faults/partition-sides.ts";
import type { History } from "../../core/history/history.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { JsonObject } from "../../core/values/json.ts";
import { nthSmallest } from "../../core/values/statistics.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type BlockedLinks, sidesOf } from "./sides.ts";

export interface PartitionSidesOptions {
  readonly nodes: readonly NodeId[];
  /** The round-trip time between nodes that the run configured, or null if it configured none. */
  readonly roundTripMs: number | null;
}

/** The requests that one side of a partition received, and how many succeeded. */
interface Side {
  readonly nodes: readonly NodeId[];
  readonly hasMajority: boolean;
  asked: number;
  ok: number;
  readonly okByF: Record<string, number>;
}

interface Partition {
  readonly fromNs: TimeNs;
  readonly toNs: TimeNs;
  readonly description: string;
  readonly sides: readonly Side[];
}

/** The minimum number of requests to minority sides, over all partitions, that is needed for a classification. */
const MIN_REQUESTS = 20;
const AVAILABLE_SHARE = 0.9;
const CONSISTENT_SHARE = 0.1;
/** An operation that takes this fraction of a round trip has waited for another node. */
const WAITED_ROUND_TRIPS = 0.5;

/**
 * Measures the availability of each side of each partition (CAP; Gilbert and Lynch, 2002), and whether operations wait
 * for other nodes when there is no partition (PACELC; Abadi, 2012). A side is a set of nodes that are connected in both
 * directions. An operation counts for the side of the node that it was sent to. The result is always valid.
 */
export function partitionSides({ nodes, roundTripMs }: PartitionSidesOptions): Checker {
  return {
    name: PARTITION_SIDES_CHECKER,
    async check(history) {
      const partitions = partitionsOf(history, nodes);
      const { columns, lines } = history;
      const healthyMs: Record<string, number[]> = {};
      let next = 0;
      for (let row = 0; row < columns.count; row++) {
        const startNs = columns.startNs(row);
        const endNs = columns.endNs(row);
        const isOk = columns.outcome(row) === "ok";
        // Operations and partitions are both sorted by time, and partitions do not overlap.
        while ((partitions[next]?.toNs ?? Number.POSITIVE_INFINITY) <= startNs) next++;
        const partition = partitions[next];
        if (partition === undefined || partition.fromNs > startNs) {
          if (isOk) note(healthyMs, columns.f(row), endNs - startNs);
        } else if (endNs < partition.toNs)
          count(partition, lines.node(columns.completion(row)), columns.f(row), isOk);
      }
      return { valid: true, details: detailsOf(partitions, withoutCut(healthyMs, roundTripMs)) };
    },
  };
}

/** Returns the verified partitions that split the cluster. Each lasts until it is healed or replaced. */
function partitionsOf(history: History, nodes: readonly NodeId[]): readonly Partition[] {
  const records = faultRecords(history).filter(
    ({ record: { fault, outcome } }) =>
      fault === "partition" && (outcome === "installed" || outcome === "healed"),
  );
  const { endNs } = history;
  return records.flatMap(({ op, record }, at) => {
    const effect = explicitPartitionSchema.safeParse(record.effect);
    if (record.outcome !== "installed" || !effect.success) return [];
    const sides = sidesWithin(nodes, effect.data.grudge);
    if (sides.length < 2) return [];
    const toNs = records[at + 1]?.op.time ?? endNs;
    return [{ fromNs: op.time, toNs, description: record.description, sides }];
  });
}

function sidesWithin(nodes: readonly NodeId[], links: BlockedLinks): readonly Side[] {
  return sidesOf(nodes, links).map((side) => ({
    nodes: side,
    hasMajority: side.length * 2 > nodes.length,
    asked: 0,
    ok: 0,
    okByF: {},
  }));
}

function count({ sides }: Partition, node: NodeId | undefined, f: string, isOk: boolean): void {
  const side = sides.find(({ nodes }) => node !== undefined && nodes.includes(node));
  if (side === undefined) return;
  side.asked++;
  if (!isOk) return;
  side.ok++;
  side.okByF[f] = (side.okByF[f] ?? 0) + 1;
}

function note(latenciesMs: Record<string, number[]>, f: string, latencyNs: number): void {
  latenciesMs[f] ??= [];
  latenciesMs[f].push(latencyNs / NS_PER_MS);
}

type WithoutPartition = PartitionSides["withoutCut"];

function withoutCut(
  healthyMs: Readonly<Record<string, number[]>>,
  roundTripMs: number | null,
): WithoutPartition {
  const medianMs = Object.fromEntries(
    Object.entries(healthyMs).map(([f, latencies]) => [f, upperMedian(latencies)]),
  );
  if (roundTripMs === null) return { stand: "not measured", medianMs, roundTrips: null };
  const roundTrips = Object.fromEntries(
    Object.entries(medianMs).map(([f, ms]) => [f, rounded(ms / roundTripMs)]),
  );
  return { stand: classifyLatency(Object.values(roundTrips)), medianMs, roundTrips };
}

function classifyLatency(roundTrips: readonly number[]): WithoutPartition["stand"] {
  const waited = roundTrips.filter((count) => count >= WAITED_ROUND_TRIPS).length;
  if (roundTrips.length === 0) return "not measured";
  if (waited === 0) return "low latency";
  return waited === roundTrips.length ? "consistent" : "partly low latency";
}

function detailsOf(partitions: readonly Partition[], healthy: WithoutPartition): JsonObject {
  const sides = partitions.flatMap((partition) => partition.sides);
  const majority = sumOf(sides.filter(({ hasMajority }) => hasMajority));
  const minority = sumOf(sides.filter(({ hasMajority }) => !hasMajority));
  return {
    underPartition: classifyAvailability(minority),
    majority,
    minority,
    withoutCut: healthy,
    cuts: partitions.map(({ fromNs, toNs, description, sides }) => ({
      fromMs: Math.round(fromNs / NS_PER_MS),
      toMs: Math.round(toNs / NS_PER_MS),
      description,
      sides: sides.map(({ nodes, asked, ok, okByF }) => ({ nodes, asked, ok, okByF })),
    })),
  };
}

function sumOf(sides: readonly Side[]): { readonly asked: number; readonly ok: number } {
  return {
    asked: sides.reduce((sum, { asked }) => sum + asked, 0),
    ok: sides.reduce((sum, { ok }) => sum + ok, 0),
  };
}

function classifyAvailability({
  asked,
  ok,
}: {
  readonly asked: number;
  readonly ok: number;
}): PartitionSides["underPartition"] {
  if (asked < MIN_REQUESTS) return "not measured";
  if (ok >= asked * AVAILABLE_SHARE) return "available";
  return ok <= asked * CONSISTENT_SHARE ? "consistent" : "partly available";
}

function rounded(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}

function upperMedian(values: readonly number[]): number {
  return rounded(nthSmallest(new Float64Array(values), values.length >> 1));
}
