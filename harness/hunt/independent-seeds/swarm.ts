import type { FaultName } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import {
  DEFAULT_TRANSACTION_SHAPE,
  KEY_DISTRIBUTIONS,
  type Plan,
  type TransactionShape,
} from "../../core/plans/plan.ts";
import { deriveSeed, type Random, random, type Seed } from "../../core/random.ts";
import { FAULTS } from "../../nemesis/packages.ts";

/** Generates random system settings for a cluster of this size, keeping those that the user has set. */
export type DrawSettings = (stream: Random, nodeCount: number) => Plan["settings"];

/** A value that is listed twice is twice as likely. */
const NODE_COUNTS = [3, 3, 5, 5, 5, 7] as const;
const CLIENTS_PER_NODE = [1, 2, 3] as const;
const RATES = [20, 50, 100, 200, 400] as const;
const KEY_COUNTS = [1, 2, 3, 5] as const;
/** With few distinct values, a stale read can look fresh and a lost write is hard to detect. */
const VALUE_COUNTS = [null, null, null, 3, 5] as const;
/** Long transactions hold many locks at once. Short ones reveal what single reads see. */
const TRANSACTION_LENGTHS = [
  [1, 2],
  [1, 4],
  [2, 4],
  [1, 8],
] as const;
/** A low limit retires keys before much happens to them. A high limit piles up versions on a few keys. */
const MAX_WRITES_PER_KEY = [4, 16, 64] as const;
/** A fraction of the maximum run time. */
const SHORTEST_RUN = 3 / 8;
/** Short intervals let crashes and partitions occur within the same election. */
const NEMESIS_INTERVALS_MS = [300, 600, 1_000, 2_000, 3_000] as const;
/** A run should last at least this many fault intervals, if possible. */
const MIN_INTERVALS = 2.5;
/** Well below typical election timeouts, because a system that never has time to agree need not make progress. */
const LATENCY_MEANS_MS = [0, 0, 1, 5, 20] as const;
const LATENCY_KINDS = ["constant", "uniform", "exponential"] as const;
const MAX_PPM = { loss: 50_000, duplicate: 100_000, reorder: 200_000 } as const;
const LIVENESS_MS = 15_000;

/**
 * Generates the plan for one run of a hunt. The seed determines everything that `base` leaves open, most importantly
 * which fault types are omitted entirely. Runs that have a little of everything are all alike (Groce et al., "Swarm
 * Testing", 2012).
 * @param base its `faults` are the candidates, and its `timeLimitMs` is the maximum run time. Its workload, bugs and
 * timeouts are used unchanged.
 * @param fixedNodes Default: the seed decides the size of the cluster.
 */
export function swarmPlan(
  base: Plan,
  seed: Seed,
  drawSettings: DrawSettings,
  fixedNodes: readonly NodeId[] | null = null,
): Plan {
  const streamFor = (purpose: string): Random => random(seed, "swarm", purpose);
  const nodeCount =
    fixedNodes?.length ?? Math.max(streamFor("nodes").pick(NODE_COUNTS), nodesNeeded(base));
  const kept = someOf(base.faults, streamFor);
  const faults = base.faults.filter(
    (it) => kept.includes(it) || base.aimedFaults?.some(({ fault }) => fault === it),
  );
  return {
    ...base,
    seed,
    noiseSeed: deriveSeed(seed, "noise"),
    nodes: fixedNodes ?? nodeNames(nodeCount),
    settings: drawSettings(streamFor("settings"), nodeCount),
    concurrency: nodeCount * streamFor("clients").pick(CLIENTS_PER_NODE),
    rate: streamFor("rate").pick(RATES),
    keyCount: streamFor("keys").pick(KEY_COUNTS),
    valueCount: streamFor("values").pick(VALUE_COUNTS),
    transactions: transactionsOf(base, streamFor("transactions")),
    timeLimitMs: streamFor("time").between(
      Math.ceil(SHORTEST_RUN * base.timeLimitMs),
      base.timeLimitMs,
    ),
    faults,
    ...targetsOf(base, faults, streamFor("targets")),
    ...copiesOf(base, streamFor("copies")),
    quickRestarts: streamFor("restarts").chance(1, 2),
    readers: streamFor("readers").chance(1, 2),
    nemesisIntervalMs: streamFor("interval").pick(intervalsWithin(base.timeLimitMs)),
    latency: latencyOf(streamFor("latency")),
    lossPpm: ppmOf(streamFor("loss"), MAX_PPM.loss),
    duplicatePpm: ppmOf(streamFor("duplicate"), MAX_PPM.duplicate),
    reorderPpm: ppmOf(streamFor("reorder"), MAX_PPM.reorder),
    recoveryMs: 0,
    livenessMs: LIVENESS_MS,
    schedule: null,
    isOneOfMany: true,
  };
}

/** Half of the time, keeps the base plan's transaction shape. */
function transactionsOf(
  { transactions = DEFAULT_TRANSACTION_SHAPE }: Plan,
  stream: Random,
): TransactionShape {
  if (stream.chance(1, 2)) return transactions;
  const [minLength, maxLength] = stream.pick(TRANSACTION_LENGTHS);
  const maxWritesPerKey = stream.pick(MAX_WRITES_PER_KEY);
  return { minLength, maxLength, maxWritesPerKey, keyDistribution: stream.pick(KEY_DISTRIBUTIONS) };
}

function intervalsWithin(runTimeMs: number): readonly number[] {
  const [shortest, ...longer] = NEMESIS_INTERVALS_MS;
  return [shortest, ...longer.filter((ms) => MIN_INTERVALS * ms <= runTimeMs)];
}

/** The smallest cluster that has every node at which a fault is aimed. */
function nodesNeeded({ aimedFaults = [], nodes }: Plan): number {
  const named = aimedFaults.flatMap(({ between = [], target = "" }) => [...between, target]);
  return 1 + nodes.findLastIndex((node) => named.includes(node));
}

function nodeNames(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`);
}

/** Keeps each fault with probability 1/2, but always keeps at least one. */
function someOf(
  faults: readonly FaultName[],
  streamFor: (purpose: string) => Random,
): readonly FaultName[] {
  if (faults.length === 0) return [];
  const kept = faults.filter((fault) => streamFor(`fault ${fault}`).chance(1, 2));
  return kept.length > 0 ? kept : [streamFor("last fault").pick(faults)];
}

/** A third of the runs target only leaders, deposing one after another. Targets set in `base` take precedence. */
function targetsOf(
  { faultTargets: given }: Plan,
  faults: readonly FaultName[],
  stream: Random,
): Pick<Plan, "faultTargets"> {
  if (!stream.chance(1, 3)) return given === undefined ? {} : { faultTargets: given };
  const atLeaders = FAULTS.filter(({ name }) => faults.includes(name)).flatMap(
    ({ name, targets }) => {
      const own = targets.filter((target) => target === "leader");
      return own.length > 0 ? [[name, own] as const] : [];
    },
  );
  return { faultTargets: { ...Object.fromEntries(atLeaders), ...given } };
}

/** Half of the time, allows as many attempts per request as the base plan does. Otherwise allows one. */
function copiesOf({ requestCopies: max = 1 }: Plan, stream: Random): Pick<Plan, "requestCopies"> {
  return { requestCopies: stream.chance(1, 2) ? max : 1 };
}

function latencyOf(stream: Random): Plan["latency"] {
  const meanMs = stream.pick(LATENCY_MEANS_MS);
  return { meanMs, kind: meanMs === 0 ? "none" : stream.pick(LATENCY_KINDS) };
}

/** Zero half of the time, otherwise a random rate up to `max`. */
function ppmOf(stream: Random, max: number): number {
  return stream.chance(1, 2) ? 0 : stream.between(1, max);
}
