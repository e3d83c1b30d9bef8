import type { NodeId } from "../../core/ids.ts";
import { timingWith } from "../../core/plans/overload.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { random, type Seed } from "../../core/random.ts";
import { replicasOf } from "../../run/system-shape.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import { LONG_OUTAGE_MS } from "./outages.ts";
import { dependenciesIn } from "./service-focus.ts";
import { type DrawSettings, swarmPlan } from "./swarm.ts";

/** The default maximum time of a run's faults, in virtual time. */
export const SERVICE_RUN_TIME_MS = 4_000;

const NODE_COUNT = 3;
/** Each request costs real CPU time, so more seeds with fewer requests find more. */
const RATES = [20, 50, 50, 100, 200] as const;
const MAX_OPERATIONS = 300;
const CLIENTS = [2, 3, 4, 6, 9] as const;
const KEY_COUNTS = [1, 1, 2, 3] as const;
const BURST_SIZES = [1, 1, 1, 2, 4, 9] as const;
/** Races between file operations need calls that take as long as the gaps between requests. */
const DISK_LATENCIES_MS = [0, 0, 5, 20, 50] as const;
const RECOVERY_MS = 1_000;
/** Requests after the last heal only need to show that each node serves again. */
const RECOVERY_RATE = 20;
const LAGGING_EVERY = 8;
/** Time for six elections, and enough clients that some still write while others wait for a paused node. */
const LAGGING_RUN = { scenes: true, timeLimitMs: 8_000, rate: 40, concurrency: 9, readers: false };

const OUTAGE_EVERY = 4;
/** A value that is listed twice is twice as likely. */
const OUTAGE_FAULTS = [
  "partition",
  "partition",
  "kill",
  "kill",
  "terminate",
  "terminate",
  "power-loss",
  "pause",
  "pause",
  "disk-full",
] as const;
/** From 20 seconds to 6 hours. An outage lasts between half of the value and all of it. */
const OUTAGES_MS = [20, 120, 600, 1_800, 7_200, 21_600].map((seconds) => 1_000 * seconds);
/** An outage ends early if the programs are busy. 10,000 events take about a second of CPU time. */
const OUTAGE_EVENTS = [3_000, 3_000, 10_000, 30_000] as const;
const OUTAGE_RATES = [20, 50] as const;
/** The fault starts within a fifth of this. */
const OUTAGE_INTERVAL_MS = 3_000;

/**
 * Like {@link swarmPlan}, for a system whose nodes are Node.js programs. The definition decides the size of the cluster,
 * and each run ends with all faults healed, because only the user knows which nodes the system needs.
 */
export function servicePlan(
  base: Plan,
  seed: Seed,
  drawSettings: DrawSettings,
  system: System,
  fixedNodes: readonly NodeId[] | null,
): Plan {
  const isSized = base.roles !== undefined || system.nodeCount !== undefined;
  const isAimedAtNode = base.nodes.slice(NODE_COUNT).some((node) => isAimedAt(base, node));
  const nodes =
    fixedNodes ?? (isSized || isAimedAtNode ? base.nodes : base.nodes.slice(0, NODE_COUNT));
  const plan = swarmPlan(base, seed, drawSettings, nodes);
  const stream = random(seed, "service");
  const recoveryMs = RECOVERY_MS + (system.failoverMs ?? 0) + (system.rejoinMs ?? 0);
  const timeLimitMs = plan.timeLimitMs + recoveryMs;
  const affordable = Math.max(RATES[0], Math.round((1_000 * MAX_OPERATIONS) / timeLimitMs));
  const usual: Plan = {
    ...plan,
    rate: Math.min(stream.pick(RATES), affordable),
    concurrency: Math.max(stream.pick(CLIENTS), traitsOf(system).clientNodes(nodes).length),
    keyCount: stream.pick(KEY_COUNTS),
    burstSize: random(seed, "bursts").pick(BURST_SIZES),
    diskLatencyMs: base.overload ? 0 : random(seed, "disk latency").pick(DISK_LATENCIES_MS),
    timeLimitMs,
    recoveryMs,
    livenessMs: 0,
    exactSchedule: true,
    // TCP hides both.
    duplicatePpm: 0,
    reorderPpm: 0,
    // Throughput can be compared only at a steady load, and the system's capacity decides what an overload is.
    ...(base.overload && {
      ...timingWith(base.overload, base.faults.length > 0 ? plan.timeLimitMs : 0),
      rate: system.runDefaults?.rate ?? base.rate,
      concurrency: Math.max(base.concurrency, Number(system.runDefaults?.concurrency) || 0),
      lossPpm: 0,
    }),
  };
  // The user has chosen the timing.
  if (base.overload || base.timeLimitMs !== SERVICE_RUN_TIME_MS) return usual;
  const isLagging = seed % LAGGING_EVERY === LAGGING_EVERY / 2;
  const isOutage = seed % OUTAGE_EVERY === OUTAGE_EVERY - 1;
  return (
    (isLagging ? withLaggingRestart(usual, base, system) : null) ??
    (isOutage ? withLongOutage(usual, base, system) : null) ?? {
      ...usual,
      recoveryRate: RECOVERY_RATE,
    }
  );
}

/** Replaces the faults of a plan with one that outlasts timeouts, retries and leases. Null if the hunt allows none. */
function withLongOutage(plan: Plan, base: Plan, system: System): Plan | null {
  const { toleratedOutageMs = Number.POSITIVE_INFINITY } = system;
  const faults = OUTAGE_FAULTS.filter((fault) => base.faults.includes(fault));
  const isTimed = base.aimedFaults?.some((aim) => aim.durationMs ?? aim.after);
  if (isTimed || faults.length === 0 || toleratedOutageMs <= LONG_OUTAGE_MS) return null;
  const stream = random(plan.seed, "outage");
  const fault = stream.pick(faults);
  const longestMs = stream.pick(OUTAGES_MS);
  const durationMs = Math.min(stream.between(longestMs / 2, longestMs), toleratedOutageMs);
  // Timeouts and retries run out in the nodes that wait for the faulty one.
  const dependencies = dependenciesIn(plan, system);
  const isAtDependency = dependencies.length > 0 && fault !== "disk-full" && stream.chance(1, 2);
  return {
    ...plan,
    faults: [fault],
    faultTargets: { ...(isAtDependency && { [fault]: dependencies }), ...base.faultTargets },
    longOutage: { fault, durationMs, maxEvents: stream.pick(OUTAGE_EVENTS) },
    rate: Math.min(plan.rate, stream.pick(OUTAGE_RATES)),
    nemesisIntervalMs: OUTAGE_INTERVAL_MS,
    timeLimitMs: plan.recoveryMs,
  };
}

/** Replaces the faults of a replicated system's plan with the episode that restarts all nodes while some lag. */
function withLaggingRestart(plan: Plan, base: Plan, system: System): Plan | null {
  const crashes = base.faults.filter((fault) => fault === "kill" || fault === "power-loss");
  if (base.aimedFaults || Object.keys(replicasOf(plan, system)).length === 0) return null;
  if (crashes.length === 0 || !base.faults.includes("pause")) return null;
  if ((system.toleratedOutageMs ?? Number.POSITIVE_INFINITY) < LAGGING_RUN.timeLimitMs) return null;
  return {
    ...plan,
    ...LAGGING_RUN,
    diskLatencyMs: 0,
    faults: [random(plan.seed, "lagging").pick(crashes), "pause"],
    faultTargets: base.faultTargets ?? {},
    timeLimitMs: LAGGING_RUN.timeLimitMs + plan.recoveryMs,
  };
}

function isAimedAt({ aimedFaults = [] }: Plan, node: NodeId): boolean {
  return aimedFaults.some(({ between = [], target }) => [...between, target].includes(node));
}
