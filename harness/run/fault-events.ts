// What a run watches so that its faults can wait for it.

import type { Cluster } from "../cluster/cluster.ts";
import type { ClusterSetup } from "../cluster/driver.ts";
import type { LogFeed } from "../core/history/log-lines.ts";
import { hasRealPrograms } from "../core/plans/plan.ts";
import { overridden } from "../core/values/overridden.ts";
import { LeaderWatch } from "../nemesis/scheduler/leader-watch.ts";
import { RecentWrites } from "../nemesis/scheduler/recent-writes.ts";
import { Triggers } from "../nemesis/triggers/triggers.ts";
import { traitsOf } from "../system/node-traits.ts";
import { aimsOf, type Case } from "./case.ts";
import { Volleys } from "./groups/volleys.ts";

/** Each is null if the run has no use for it. */
export interface FaultEvents {
  readonly triggers: Triggers | null;
  readonly writes: RecentWrites | null;
  readonly leaders: LeaderWatch | null;
  readonly volleys: Volleys | null;
}

export function faultEventsOf(
  testCase: Case,
  { clock, cluster }: ClusterSetup,
  logs: LogFeed,
): FaultEvents {
  const { plan, system } = testCase;
  const steps = (plan.phases ?? []).flatMap((it) => it.episodes).flatMap((it) => it.steps);
  const wanted = [
    ...aimsOf(testCase).flatMap(({ after }) => after ?? []),
    ...steps.flatMap(({ awaits, until }) => [awaits, until].filter((it) => typeof it === "string")),
    ...(usesRareLogs(testCase) ? ["rare-log"] : []),
  ];
  const isReal = hasRealPrograms(plan);
  const mayFailOver =
    system.hasLeaders !== false && plan.nodes.length > 1 && plan.faults.length > 0;
  return {
    // The start of a run of binaries must not depend on its later episodes.
    triggers:
      plan.schedule === null && (wanted.length > 0 || (plan.stepper && plan.phases))
        ? new Triggers({ clock, cluster, logs, wanted })
        : null,
    writes: isReal ? new RecentWrites(clock) : null,
    leaders:
      mayFailOver && (isReal || (plan.phases && !plan.schedule))
        ? new LeaderWatch(clusterForFaults(plan, cluster), clock, logs)
        : null,
    volleys: plan.volleys ? new Volleys(plan, plan.volleys) : null,
  };
}

/** A hunt's episodes time their own faults. A wait for a stepped node's disk write would give it time for its repairs. */
export function clusterForFaults({ phases }: Case["plan"], cluster: Cluster): Cluster {
  const { untilWriting: _, ...processes } = cluster.processes;
  return phases && cluster.isStepped ? overridden(cluster, { processes }) : cluster;
}

/**
 * Whether episodes get extra faults at rare log lines: for real servers, unless the user chose the faults by name. The
 * simulator has its own ways to reach rare moments.
 */
export function usesRareLogs({ plan, system }: Case): boolean {
  const hasDefaultFaults = plan.optionalFaults !== undefined && plan.phases === undefined;
  return hasRealPrograms(plan) && traitsOf(system).isOpaque && hasDefaultFaults;
}
