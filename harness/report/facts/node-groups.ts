import type { Plan } from "../../core/plans/plan.ts";

export interface NodeGroup {
  /** Null if the system has no named roles, and for mocks, which belong to none. */
  readonly role: string | null;
  readonly nodes: readonly string[];
}

/** Groups these nodes by role, in the order of the plan's roles. Empty groups are omitted. */
export function nodeGroups(roles: Plan["roles"], nodes: readonly string[]): readonly NodeGroup[] {
  const named = Object.entries(roles ?? {}).map(([role, members]) => ({
    role,
    nodes: members.filter((node) => nodes.includes(node)),
  }));
  const others = nodes.filter((node) => !named.some((group) => group.nodes.includes(node)));
  return [...named, { role: null, nodes: others }].filter((group) => group.nodes.length > 0);
}

/** `db: db1 · api: api1, api2`, or null if the system has no named roles. */
export function rolesText(plan: Plan | null): string | null {
  if (plan?.roles === undefined) return null;
  return nodeGroups(plan.roles, plan.nodes)
    .map(({ nodes, role }) => `${role ?? "mock"}: ${nodes.join(", ")}`)
    .join(" · ");
}
