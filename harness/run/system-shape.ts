import { hasRealPrograms, type Plan } from "../core/plans/plan.ts";
import type { NemesisOptions } from "../nemesis/packages.ts";
import { traitsOf } from "../system/node-traits.ts";
import type { System } from "../system/system.ts";
import type { Case } from "./case.ts";

type Shape = Pick<
  NemesisOptions,
  | "replicas"
  | "startMs"
  | "laggingAfter"
  | "outageTargets"
  | "detectionMs"
  | "limitsRestarts"
  | "workerRoles"
>;

const USUAL_FAULT_MS = 1_000;

/** What the definition of a system says about the episodes that suit it. */
export function shapeOf({ plan, system }: Case): Shape {
  const { server, startMs } = traitsOf(system);
  const { isOneOfMany, nodes, optionalFaults, roles = {} } = plan;
  const defined = Object.entries(server?.roles ?? {});
  const hasRoles = Object.keys(roles).length > 1;
  const canFailOver = hasRoles
    ? defined.some(([name, { isLeader }]) => isLeader && (roles[name]?.length ?? 0) > 1)
    : server !== null && system.hasLeaders && nodes.length > 1;
  const needed = defined.flatMap(([, { dependsOn = [] }]) => dependsOn);
  const workers = defined.filter(
    ([name, it]) => !(it.client || it.mock || it.isLeader || needed.includes(name)),
  );
  const detectionMs = detectionMsOf(plan, system);
  const startsWithFailover = canFailOver && !isOneOfMany && optionalFaults !== undefined;
  const outageTargets = canFailOver ? ["leader"] : replicaTargets(plan);
  return {
    startMs,
    detectionMs,
    limitsRestarts: server !== null && hasRealPrograms(plan),
    replicas: replicasOf(plan, system),
    // A server that restarts slowly has time for few episodes.
    laggingAfter: isOneOfMany ? 0 : server ? 2 : undefined,
    outageTargets: startsWithFailover || detectionMs > 0 ? outageTargets : [],
    // A simulated process starts at once.
    workerRoles: hasRoles && hasRealPrograms(plan) ? workers.map(([name]) => name) : [],
  };
}

/** The `failoverTime` of real nodes. 0 if usual faults outlast it, or if no node has a peer that could replace it. */
export function detectionMsOf(
  plan: Pick<Plan, "driver" | "nodes" | "roles" | "stepper">,
  { failoverMs = 0 }: System,
): number {
  const isSlow = hasRealPrograms(plan) && failoverMs > USUAL_FAULT_MS;
  return isSlow && replicaTargets(plan).length > 0 ? failoverMs : 0;
}

/** For each group of replicas, the target that selects one. Two nodes of a role are usually stateless copies. */
function replicaTargets({ nodes, roles = {} }: Pick<Plan, "nodes" | "roles">): readonly string[] {
  if (Object.keys(roles).length <= 1) return nodes.length > 1 ? ["one"] : [];
  return Object.entries(roles).flatMap(([name, { length }]) => (length >= 3 ? `${name}.one` : []));
}

/**
 * The groups of nodes for a restart with lagging nodes, by the target that selects each. There are none if a majority
 * may be unable to restart or serve on its own.
 */
export function replicasOf(
  { nodes, roles = {} }: Plan,
  system: System,
): Readonly<Record<string, Plan["nodes"]>> {
  const { needsOperator, rejoinMs, servesWhenWhole } = system;
  if (needsOperator || rejoinMs || servesWhenWhole === "all" || traitsOf(system).server?.recover)
    return {};
  const groups = Object.keys(roles).length > 1 ? roles : { majority: nodes };
  return Object.fromEntries(Object.entries(groups).filter(([, { length }]) => length >= 3));
}
