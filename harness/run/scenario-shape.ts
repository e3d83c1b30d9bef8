import type { ScenarioOptions } from "../nemesis/policies/scenarios/scenarios.ts";
import type { Case } from "./case.ts";
import { traitsOf } from "./drivers/node-traits.ts";

type Shape = Pick<
  ScenarioOptions,
  "replicas" | "startMs" | "laggingAfter" | "startsWithFailover" | "workerRoles"
>;

/** What the definition of a system says about the scenarios that suit it. */
export function shapeOf({ plan, system }: Case): Shape {
  const { server, startMs } = traitsOf(system);
  const { driver, isOneOfMany, nodes, roles = {} } = plan;
  const defined = Object.entries(server?.roles ?? {});
  const hasRoles = Object.keys(roles).length > 1;
  const canFailOver = hasRoles
    ? defined.some(([name, { isLeader }]) => isLeader && (roles[name]?.length ?? 0) > 1)
    : server !== null && system.hasLeaders && nodes.length > 1;
  const needed = defined.flatMap(([, { dependsOn = [] }]) => dependsOn);
  const workers = defined.filter(([name, it]) => !it.client && !it.mock && !needed.includes(name));
  return {
    startMs,
    replicas: system.servesWhenWhole === "all" ? {} : hasRoles ? roles : { majority: nodes },
    // A server that restarts slowly has time for few scenarios.
    laggingAfter: isOneOfMany ? 0 : server ? 2 : undefined,
    startsWithFailover: canFailOver && !isOneOfMany,
    // A simulated process starts at once.
    workerRoles: hasRoles && driver !== "sim" ? workers.map(([name]) => name) : [],
  };
}
