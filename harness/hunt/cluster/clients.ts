// Turns the loads of a run into its groups of clients.

import { ranges, type Workload } from "../../../workloads/registry.ts";
import type { Phase } from "../../core/faults/episodes.ts";
import { KEYS_PER_GROUP, suitsSpares, withGroups } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { RunKind } from "./kinds.ts";
import {
  emptyingLoad,
  type GroupLoad,
  type LoadSituation,
  loneLoad,
  phaseLoad,
  steadyLoads,
} from "./loads.ts";
import { needsBurst, type PlannedPhase } from "./phases.ts";
import { withGivenLoad } from "./search-space.ts";
import { inVolleys, UNPACED_RATE } from "./virtual-load.ts";

/** The cluster and the main workload of a run. */
export interface Outline {
  readonly hunt: ClusterHunt;
  /** Null before the first is measured. */
  readonly failoverMs: number | null;
  /** The plan without its episodes and its groups of clients. */
  readonly base: Plan;
  readonly loads: LoadSituation;
  /** Null on real nodes. */
  readonly kind: RunKind | null;
  readonly main: Workload;
  /** Whether the main workload has the run to itself. */
  readonly isAlone: boolean;
}

/** Some clients work throughout the run, and most phases add their own. */
export function withClients(
  { base, failoverMs, hunt, isAlone, kind, loads, main }: Outline,
  faulty: Plan,
  phases: readonly PlannedPhase[],
): { readonly plan: Plan; readonly phases: readonly PlannedPhase[] } {
  const { choices } = loads;
  const whole = { fromMs: 0, untilMs: faulty.timeLimitMs };
  const lone = () =>
    kind?.load === "emptying" && main === ranges
      ? emptyingLoad(loads)
      : loneLoad(loads, main, base);
  const steady = isAlone ? [lone()] : steadyLoads(loads, main, !kind || kind.load === "wide");
  const isThin = kind !== null && phases[0]?.episodes.length !== 0 && hunt.fixed.rate === undefined;
  if (isThin && main.keys !== undefined) {
    const paced = inVolleys(faulty, kind, steady, { ...loads, failoverMs, mayAdd: !isAlone });
    const groups = paced.loads.map((load) => withGivenLoad(load, base, hunt));
    return {
      plan: grouped(hunt, paced.plan, groups),
      phases: phases.map((it) => ({ ...it, workloads: steady.map((load) => load.workload) })),
    };
  }
  const added = phases.map((it) => {
    // An overloaded cluster fails over slowly.
    if (isAlone || (it.theme === "chains" && choices.share("steady load only", 0.5))) return null;
    const load = phaseLoad(loads, it.theme, it.episodes.some(needsBurst));
    // A whole phase at an extreme rate would take a simulation minutes.
    return load && loads.isSimulated ? { ...load, rate: Math.min(load.rate, loads.rate) } : load;
  });
  const timed = [
    ...steady.map((load) => ({ ...load, ...whole })),
    ...phases.flatMap(({ fromMs, untilMs }, at) =>
      added[at] ? { ...added[at], fromMs, untilMs } : [],
    ),
  ].map((load) => withGivenLoad(load, base, hunt));
  const plan =
    main.keys === undefined || base.overload
      ? withLoad(faulty, timed[0], isThin)
      : grouped(hunt, faulty, timed);
  return {
    plan,
    phases: phases.map((it, at) => ({
      ...it,
      workloads: [...steady, added[at]].flatMap((load) => load?.workload ?? []),
    })),
  };
}

/** `check` does not load a user's configuration, so each group stores its models. */
function grouped(
  hunt: ClusterHunt,
  plan: Plan,
  loads: readonly (GroupLoad & Pick<Phase, "fromMs" | "untilMs">)[],
): Plan {
  const groups = loads.map((load, at) => {
    const models = modelsOf(hunt, plan, load.workload);
    const isAudited = plan.audit && [plan.workload, ranges.name].includes(load.workload);
    return {
      ...load,
      firstKey: at * KEYS_PER_GROUP,
      ...(models && { models }),
      ...(isAudited && { isAudited }),
    };
  });
  return withGroups(plan, groups);
}

function modelsOf({ run, subject }: ClusterHunt, plan: Plan, workload: string) {
  if (run.consistencyModels) return plan.consistencyModels;
  return subject.system.claimOf(plan.settings, workload, plan.serverVersion).models;
}

/** Sequential consistency allows the stale reads that spare clients look for, and their many sessions can leave it undecided. */
export function needsSpares(hunt: ClusterHunt, plan: Plan): boolean {
  const models = modelsOf(hunt, plan, plan.workload);
  const isOnlySequential = models?.includes("sequential") && !models.includes("linearizable");
  return hunt.fixed.concurrency === undefined && suitsSpares(plan) && !isOnlySequential;
}

function withLoad(plan: Plan, load: GroupLoad | undefined, isThin: boolean): Plan {
  if (load === undefined || plan.overload) return plan;
  const { concurrency, keyCount, rate } = load;
  // Only a group has volleys.
  return {
    ...plan,
    concurrency,
    keyCount,
    rate: isThin ? Math.min(plan.rate, UNPACED_RATE) : rate,
  };
}
