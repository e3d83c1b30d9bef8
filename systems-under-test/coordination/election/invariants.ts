import type { NodeId } from "../../../harness/core/ids.ts";
import type { ElectionNode } from "./election-node.ts";

/** Checks `one-leader-a-term` for the quorum algorithm. Bully and ring have no safety invariant. */
export function createInvariants(): {
  observe(node: NodeId, program: ElectionNode): string | null;
} {
  const leaders = new Map<number, NodeId>();
  return {
    observe(node, { quorum }) {
      if (!quorum?.isElected) return null;
      const other = leaders.get(quorum.term) ?? node;
      leaders.set(quorum.term, other);
      return other === node
        ? null
        : `one-leader-a-term: ${other} and ${node} were both elected in term ${quorum.term}`;
    },
  };
}
