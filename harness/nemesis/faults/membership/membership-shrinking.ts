import { explicitChangesSchema } from "../../../core/faults/explicit-values.ts";
import type { NodeId } from "../../../core/ids.ts";
import { shrinkingOf, withOneLess } from "../../shrinking.ts";
import type { RequestedChange } from "./membership-changes.ts";

/** Removes one change, or one node from a change. */
export const MEMBERSHIP_SHRINKING = shrinkingOf(explicitChangesSchema, {
  on({ changes }, isKept) {
    const kept = changesOn(changes, isKept);
    return kept.length === 0 ? null : { changes: kept };
  },
  size: ({ changes }) => changes.flatMap(({ add, remove }) => [...add, ...remove]).length,
  smaller({ changes }) {
    const smaller = changes.flatMap((change, at) => {
      const nodes = [...change.add, ...change.remove];
      const without = (node: NodeId) =>
        changesOn([change], (each) => each === change.ask || each !== node);
      return nodes.length < 2
        ? []
        : nodes.map((node) => changes.toSpliced(at, 1, ...without(node)));
    });
    return [...withOneLess(changes), ...smaller]
      .filter(({ length }) => length > 0)
      .map((kept) => ({ changes: kept }));
  },
});

/** Removes the nodes that are not kept, and any change that becomes empty. */
function changesOn(
  changes: readonly RequestedChange[],
  isKept: (node: NodeId) => boolean,
): readonly RequestedChange[] {
  return changes
    .filter(({ ask }) => isKept(ask))
    .map((each) => ({ ...each, add: each.add.filter(isKept), remove: each.remove.filter(isKept) }))
    .filter(({ add, remove }) => add.length + remove.length > 0);
}
