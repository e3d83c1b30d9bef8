import type { Fault } from "../fault.ts";
import { needsLeader } from "../targets.ts";
import { type Layout, ownTargets } from "./aim.ts";

/**
 * The targets that Faultline chooses from in a system with several roles, where a majority of all nodes means little:
 * each role, parts of each role, the leader, and all nodes for a crash.
 */
export function roleTargets(fault: Fault<string>, { roles = {} }: Layout): readonly string[] {
  const { isAdminOperation, isCrash, targets, unbounded } = fault;
  if (Object.keys(roles).length < 2 || isAdminOperation || targets.every(needsLeader))
    return targets;
  if (fault.ignoresRoles) return targets;
  const own = ownTargets(fault);
  const perRole = Object.entries(roles).flatMap(([role, { length }]) => {
    // A fault with a bound is survivable only if it spares a majority of the role.
    if (length === 0 || (unbounded && length < 3)) return [];
    const parts = [...(length > 1 ? ["one"] : []), ...(length > 4 ? ["minority"] : [])];
    return [role, ...parts.filter((it) => own.includes(it)).map((it) => `${role}.${it}`)];
  });
  const kept = targets.filter((it) => it === "leader" || (it === "all" && isCrash));
  return perRole.length === 0 ? targets : [...perRole, ...kept];
}
