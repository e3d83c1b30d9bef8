import type { NodeId } from "../../../harness/core/ids.ts";
import type { CoordinationNode } from "./coordination-node.ts";
import { Leading } from "./zab/leading.ts";

/**
 * Zab's safety properties (paper, section 3). `total-order`: all nodes deliver the same sequence. `delivery-undone`: no
 * delivery is revoked. Also `one-leader-an-epoch`, and `leader-completeness`: a leader has every delivered change.
 */
export function createInvariants(): {
  observe(node: NodeId, program: CoordinationNode): string | null;
} {
  const order: number[] = [];
  const leaders = new Map<number, NodeId>();
  const seen = new Map<NodeId, { readonly program: CoordinationNode; count: number }>();
  return {
    observe(node, program) {
      const { zab } = program;
      if (zab === null) return null;
      const { deliveredCount, part } = zab;
      const known = seen.get(node);
      const own = known?.program === program ? known : { program, count: 0 };
      seen.set(node, own);
      if (deliveredCount < own.count)
        return `delivery-undone: ${node} had delivered ${own.count} changes but now has only ${deliveredCount}`;
      for (; own.count < deliveredCount; own.count++) {
        const zxid = zab.history.zxidOf(own.count + 1);
        // The change is inside a snapshot, for which only the last zxid can be compared.
        if (zxid === undefined) continue;
        const other = order[own.count] ?? zxid;
        order[own.count] = other;
        if (other !== zxid)
          return `total-order: at position ${own.count + 1}, ${node} delivered zxid ${zxid} but another node delivered ${other}`;
      }
      const epoch = part instanceof Leading ? part.activeEpoch : null;
      if (epoch === null || leaders.get(epoch) === node) return null;
      const other = leaders.get(epoch);
      if (other !== undefined)
        return `one-leader-an-epoch: ${other} and ${node} both lead epoch ${epoch}`;
      leaders.set(epoch, node);
      if (zab.history.zxidOf(order.length) === (order.at(-1) ?? 0)) return null;
      return `leader-completeness: ${node} leads epoch ${epoch} but lacks some of the ${order.length} delivered changes`;
    },
  };
}
