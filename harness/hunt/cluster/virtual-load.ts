// Fits a run's load to virtual time, in which waiting is free and each request costs CPU. `loads.ts` has chosen the
// workloads and their shapes.

import { writeOnce } from "../../../workloads/registry.ts";
import type { Burst, Episode } from "../../core/faults/episodes.ts";
import { isClientFault } from "../../core/faults/fault-types.ts";
import { KEYS_PER_GROUP } from "../../core/plans/client-groups.ts";
import { delayMsOf, type Plan } from "../../core/plans/plan.ts";
import { logUniform, type Random } from "../../core/random.ts";
import { USUAL_FAILOVER_MS } from "../../nemesis/episodes/timing.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import { type RunKind, USUAL_LAG } from "./kinds.ts";
import { type GroupLoad, type LoadSituation, phaseLoad } from "./loads.ts";
import { needsBurst } from "./phases.ts";

/** The mean number of a group's requests in a volley. */
const PER_VOLLEY = { main: 3.5, second: 1.5, allOthers: 2 } as const;
/** The volleys of a light load have this part of those requests. */
const LIGHT_PERCENT = [40, 100] as const;
const VOLLEY_GAP = { inFailovers: 0.7, leastMs: 150, mostMs: 1_000 } as const;
/** Few requests wait at a silent node. */
const CLIENTS_PER_NODE = 6;
/** The steady rate of a workload that has no keys, and so cannot run in a group. */
export const UNPACED_RATE = 40;
const BURST_OPERATIONS = { least: 60, most: 200 } as const;
/** Of the runs that start with a burst without faults, and of the episodes that get one without needing it. */
const BURST_SHARES = { first: 3 / 4, episode: 1 / 10 } as const;
/** A race needs several requests at each node at once, so such a burst sends this many within one message delay. */
const RACING = 5;
/** Fast enough for a step that waits for many writes. Servers also batch more at this rate. */
const LAG_RATE = 5_000;
const FILLERS = 9;
/** A node that has caught up must show what it got, before a fault repairs it. For each square root of its lag. */
const VOLLEYS_AFTER_LAG = 0.4;
/** The time that a crash waits for a write, or for an I/O site. */
const CRASH_WAIT_MS = { usual: 150, atSite: 500 } as const;
/** A node stays away this long after its missed writes. A server may cut its log on a timer. */
const AFTER_LAG_S = [2, 6] as const;
/** How many writes the volleys have, compared with the load on real nodes. */
const SHARE_OF_WRITES = 1 / 6;

export type TimedLoad = GroupLoad & { readonly fromMs: number; readonly untilMs: number };

/**
 * Sends the steady loads in volleys, and adds bursts: to the episodes that need one, to a few others, and before the first.
 * @param plan has one phase.
 * @param mayAdd whether more groups can share the run.
 */
export function inVolleys(
  plan: Plan,
  kind: RunKind,
  steady: readonly GroupLoad[],
  at: LoadSituation & { readonly failoverMs: number | null; readonly mayAdd: boolean },
): { readonly plan: Plan; readonly loads: readonly TimedLoad[] } {
  const { choices, failoverMs, mayAdd, rate } = at;
  const sizes = volleySizes(kind, steady, at);
  const loads = steady.map((it, n) => lasting(it, sizes[n] ?? 0, plan, at));
  const isWide = kind.load === "wide";
  const added = new Map<string, TimedLoad | undefined>();
  /** A group that only has bursts. It ends before the run does, so it need not show a recovery. */
  const addedLoad = (of: "fillers" | "requests" | "writes"): TimedLoad | undefined => {
    if (added.has(of) || !mayAdd) return added.get(of);
    const load = phaseLoad(at, "bursts", of !== "requests");
    const untilMs = plan.timeLimitMs - plan.recoveryMs;
    const isFiller = of === "fillers" && load?.workload === writeOnce.name;
    const filling = isFiller && { concurrency: 3 * at.nodeCount, fillers: FILLERS };
    if (load) loads.push({ ...load, ...filling, fromMs: 0, untilMs, perVolley: 0 });
    return added.set(of, load ? loads.at(-1) : undefined).get(of);
  };
  const firstKeyOf = (load?: TimedLoad) => (load ? loads.indexOf(load) : 0) * KEYS_PER_GROUP;
  const burstOf = (of: "requests" | "writes"): Burst => {
    const racing = loads.find((it) => it.hasSpares);
    const senders = ["added", "first", ...(racing && of === "requests" ? ["racing"] : [])];
    const sender = choices.pick(`burst of ${of} among ${senders}`, senders, (it) =>
      it === senders.at(of === "writes" ? 0 : -1) ? 2 : 1,
    );
    const load = sender === "racing" ? racing : (sender === "added" && addedLoad(of)) || loads[0];
    const usualRate = load?.hasSpares ? Math.ceil((1_000 * RACING) / (2 + delayMsOf(plan))) : rate;
    const { least, most } = BURST_OPERATIONS;
    return {
      firstKey: firstKeyOf(load),
      operations: logUniform(choices.stream, least, most),
      rate: logUniform(choices.stream, Math.ceil(usualRate / 2), 2 * usualRate),
    };
  };
  const withBurst = (episode: Episode): Episode => {
    if (needsBurst(episode) && awaitedWrites(episode) > 0) {
      const load = addedLoad("fillers");
      return withLagBurst(episode, firstKeyOf(load), load);
    }
    if (needsBurst(episode) || kind.load === "bursts")
      return { ...episode, burst: untilCrash(burstOf("writes"), episode, failoverMs) };
    const isLoaded =
      testsOnlyItsLoad(episode) || (isWide && choices.share("burst", BURST_SHARES.episode));
    return isLoaded ? { ...episode, burst: burstOf("requests") } : episode;
  };
  const firstBurst =
    isWide && choices.share("first burst", BURST_SHARES.first) && burstOf("requests");
  const phases = (plan.phases ?? []).map((it) => ({ ...it, episodes: it.episodes.map(withBurst) }));
  const { inFailovers, leastMs, mostMs } = VOLLEY_GAP;
  const wantedMs = Math.round(inFailovers * (failoverMs ?? USUAL_FAILOVER_MS / 2));
  const gapMs = Math.min(mostMs, Math.max(leastMs, wantedMs));
  const volleys = { gapMs, ...(firstBurst && { firstBurst }) };
  return { plan: { ...plan, phases, volleys }, loads };
}

/** Spreads a burst over the time until the episode's first crash, if it has one. */
function untilCrash(burst: Burst, { steps, unitMs }: Episode, failoverMs: number | null): Burst {
  const crash = steps.find((it) => hasTrait(it.fault, "isCrash"));
  if (crash === undefined) return burst;
  const waitMs = crash.fault === "crash-point" ? CRASH_WAIT_MS.atSite : CRASH_WAIT_MS.usual;
  const ms = crash.delay * (unitMs ?? failoverMs ?? USUAL_FAILOVER_MS) + waitMs;
  // Half of it is left for a crash that comes late.
  return { ...burst, rate: Math.ceil((500 * burst.operations) / ms), endsAtCrash: true };
}

/** A step sees only the recorded writes. The first write of each client has no fillers. */
function withLagBurst(episode: Episode, firstKey: number, load: GroupLoad | undefined): Episode {
  const { concurrency = 0, fillers = 0, workload } = load ?? {};
  const steps = episode.steps.map((it) =>
    typeof it.until === "number" ? { ...it, until: Math.ceil(it.until / (1 + fillers)) } : it,
  );
  const volleysAfter = Math.round(Math.sqrt(awaitedWrites(episode)) * VOLLEYS_AFTER_LAG);
  const perWrite = workload === writeOnce.name ? 1.05 : 2.5;
  const operations = Math.round(perWrite * awaitedWrites({ ...episode, steps })) + concurrency;
  return { ...episode, steps, burst: { firstKey, operations, rate: LAG_RATE, volleysAfter } };
}

function volleySizes(
  kind: RunKind,
  all: readonly GroupLoad[],
  { audited, choices }: LoadSituation,
) {
  const compared = all.find((it) => it.workload === audited?.name);
  // Where reads may be stale, a comparison of replicas shows more than reads do.
  const strictest = all.find((it) => it.hasSpares) ?? compared ?? all[0];
  const others = all.filter((it) => it !== strictest && it !== compared && it !== all[0]);
  // A lag is costly, and tests only the state that the workloads change meanwhile.
  const main = kind.lag ? all[0] : strictest;
  const ofOther = ((kind.lag ? 2 : 1) * PER_VOLLEY.allOthers) / others.length;
  const scale = kind.load === "light" ? logUniform(choices.stream, ...LIGHT_PERCENT) / 100 : 1;
  const sizeOf = (it: GroupLoad) => (it === main ? PER_VOLLEY.main : PER_VOLLEY.second);
  return all.map((it) => scale * (others.includes(it) ? ofOther : sizeOf(it)));
}

function lasting(
  load: GroupLoad,
  perVolley: number,
  { timeLimitMs }: Plan,
  { nodeCount }: LoadSituation,
): TimedLoad {
  return {
    ...load,
    ...(load.hasSpares && { concurrency: CLIENTS_PER_NODE * nodeCount }),
    ...(load.workload === writeOnce.name && { concurrency: 2 * load.concurrency }),
    fromMs: 0,
    untilMs: timeLimitMs,
    perVolley,
  };
}

/** Such an episode causes no failover, and affects only the requests that it meets. */
function testsOnlyItsLoad({ steps }: Episode): boolean {
  return steps.every(({ fault }) => fault === "maintenance" || isClientFault(fault));
}

/** Gives a lag the length of its kind. Without a burst, a step gets few writes, and so must wait for fewer. */
export function withLag(episode: Episode, { lag = USUAL_LAG }: RunKind, stream: Random): Episode {
  const steps = episode.steps.map((it) => {
    if (typeof it.until !== "number") return it;
    if (!needsBurst(episode)) return { ...it, until: Math.ceil(it.until * SHARE_OF_WRITES) };
    return {
      ...it,
      until: logUniform(stream, ...lag),
      duration: logUniform(stream, ...AFTER_LAG_S),
    };
  });
  return { ...episode, steps };
}

/** The writes that the long steps of an episode wait for. */
function awaitedWrites({ steps }: Episode): number {
  const counts = steps.map(({ until }) => Number(until) || 0);
  return counts.reduce((sum, count) => sum + (count > 1 ? count : 0), 0);
}
