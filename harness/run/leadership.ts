import type { Leadership } from "../checkers/check-run.ts";
import { traitsOf } from "../system/node-traits.ts";
import { isBuiltIn } from "../system/registry.ts";
import type { Case } from "./case.ts";

/** Two nodes of one role among several are usually stateless copies, such as web servers. */
const MIN_ELECTING_ROLE = 3;

/** Whether the case can have a failover, and how to cause one. */
export function leadershipOf({ plan, system }: Case): Leadership {
  const fault = (["partition", "kill", "pause"] as const).find((it) => plan.faults.includes(it));
  return { leader: leaderOf({ plan, system }), fault, timeoutMs: plan.failoverTimeoutMs };
}

function leaderOf({ plan, system }: Pick<Case, "plan" | "system">): Leadership["leader"] {
  const { server } = traitsOf(system);
  if (server === null) return "observed";
  const groups = Object.entries(server.roles ?? { [system.name]: server }).map(([name, role]) => {
    const size = (server.roles ? plan.roles?.[name] : plan.nodes)?.length ?? 0;
    // The simulator runs a server as one node.
    return { role, size: name in (plan.engines ?? {}) ? 1 : size };
  });
  if (groups.some(({ role, size }) => role.isLeader && size > 1)) return "reported";
  const minSize = groups.length > 1 ? MIN_ELECTING_ROLE : 2;
  const mayElect = groups.some(({ role, size }) => !role.origin && size >= minSize);
  return mayElect && !isBuiltIn(system) ? "unreported" : "sole";
}
