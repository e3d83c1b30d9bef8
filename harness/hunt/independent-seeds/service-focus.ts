import type { FaultName } from "../../core/faults/faults.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { type Random, random } from "../../core/random.ts";
import type { IoSearch } from "../../nemesis/triggers/io-sampler.ts";
import { IO_FAULTS } from "../../nemesis/triggers/io-triggers.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import { LONG_OUTAGE_MS } from "./outages.ts";

interface Hunt {
  /** Has all faults of the hunt. */
  readonly base: Plan;
  readonly system: System;
  readonly ioFaults: boolean;
  /** Whether the user has chosen the length or the rate of runs. */
  readonly isTimed: boolean;
}

/** Returns the fields to replace, or null if the focus does not fit the hunt. */
type Focus = (plan: Plan, hunt: Hunt, stream: Random) => Partial<Plan> | null;

export const FOCUS_EVERY = 8;
/** By the seed's remainder. Long outages have 3 and 7, and a replicated system has lagging restarts at 4. */
const FOCUSES: Readonly<Record<number, Focus>> = {
  0: sparedCallers,
  4: expiredLeases,
  5: brokenMessages,
  6: backgroundWork,
};

const STOPS: readonly FaultName[] = ["kill", "terminate", "power-loss"];
/** Each outlasts a common timer or lease: 10, 30 or 60 seconds. */
const LONG_MS = [15_000, 15_000, 35_000, 70_000] as const;
const LONG_RUN_OPERATIONS = 60;
/** Few requests are made under a lock that others want, so one pause would rarely hit one. */
const PAUSES = { fault: "pause", count: 8, maxEvents: 50_000 } as const;

/** Gives some seeds of a service one kind of bug to look for, which a mix of faults would hide or never reach. */
export function withFocus(plan: Plan, hunt: Hunt): Plan {
  const { longOutage, overload, scenes, seed } = plan;
  if (longOutage || scenes) return plan;
  const waits = hunt.ioFaults && random(seed, "io-faults").chance(1, 2);
  const focus = overload ? undefined : FOCUSES[seed % FOCUS_EVERY];
  return {
    ...plan,
    ...(waits && { ioFaults: true, ioSearch: "writes" }),
    ...focus?.(plan, hunt, random(seed, "focus")),
  };
}

/** The roles that another role depends on. */
export function dependenciesIn(plan: Plan, system: System): readonly string[] {
  const roles = Object.values(traitsOf(system).server?.roles ?? {});
  return Object.keys(plan.roles ?? {}).filter((name) =>
    roles.some(({ dependsOn }) => dependsOn?.includes(name)),
  );
}

/** Stops only one role. A restart of its callers would end the calls that hang. */
function sparedCallers(plan: Plan, { base, system }: Hunt, stream: Random): ReturnType<Focus> {
  const dependencies = dependenciesIn(plan, system);
  const roles = Object.keys(plan.roles ?? {});
  if (roles.length < 2) return null;
  const role = stream.pick(dependencies.length > 0 ? dependencies : roles);
  const stops = STOPS.filter((it) => base.faults.includes(it));
  const targets = Object.fromEntries(stops.map((fault) => [fault, [role]]));
  return { faultTargets: { ...plan.faultTargets, ...targets } };
}

/** Pauses one of several equal programs while it awaits a response. Its locks expire, and it then acts on a stale answer. */
function expiredLeases(plan: Plan, hunt: Hunt, stream: Random): ReturnType<Focus> {
  const { roles = {} } = traitsOf(hunt.system).server ?? {};
  const rivals = Object.entries(plan.roles ?? {}).flatMap(([name, nodes]) =>
    nodes.length > 1 && roles[name]?.dependsOn?.length ? name : [],
  );
  const { toleratedOutageMs = Number.POSITIVE_INFINITY } = hunt.system;
  const durationMs = Math.min(stream.pick(LONG_MS), toleratedOutageMs);
  const search = onlyAtIo("requests", hunt);
  if (!search || hunt.isTimed || rivals.length === 0 || durationMs <= LONG_OUTAGE_MS) return null;
  return {
    ...search,
    faultTargets: { pause: [`${stream.pick(rivals)}.one`] },
    longOutage: { ...PAUSES, durationMs },
    rate: 20,
    // Enough that some still work while others wait for the paused program.
    concurrency: Math.max(plan.concurrency, 6),
    timeLimitMs: plan.recoveryMs,
  };
}

/** Breaks connections when only a part of a request or a response has arrived. */
function brokenMessages({ nodes }: Plan, hunt: Hunt, stream: Random): ReturnType<Focus> {
  if (nodes.length < 2) return null;
  return onlyAtIo("messages", hunt, stream.chance(1, 4) ? "power-loss" : "reset");
}

/** Crashes programs in work that a timer starts, such as a scheduler's poll. An ordinary seed's faults end before that. */
function backgroundWork({ recoveryMs }: Plan, hunt: Hunt, stream: Random): ReturnType<Focus> {
  const search = onlyAtIo("timers", hunt);
  if (!search || hunt.isTimed) return null;
  const faultsMs = stream.pick(LONG_MS);
  const rate = Math.ceil((1_000 * LONG_RUN_OPERATIONS) / faultsMs);
  return { ...search, rate, timeLimitMs: faultsMs + recoveryMs };
}

/** Leaves one fault, which waits for I/O events. Null if the hunt has no such fault, or the user has aimed another. */
function onlyAtIo(
  ioSearch: IoSearch,
  { base, ioFaults }: Hunt,
  preferred?: FaultName,
): ReturnType<Focus> {
  const possible = IO_FAULTS[ioSearch].filter((it) => base.faults.includes(it));
  const fault = possible.find((it) => it === preferred) ?? possible[0];
  const isFree =
    base.aimedFaults?.every((it) => it.fault === fault && !it.durationMs && !it.after) ?? true;
  return fault && ioFaults && isFree ? { ioFaults, ioSearch, faults: [fault] } : null;
}
