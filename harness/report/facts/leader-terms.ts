import { type FaultWindow, faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";

/** A bar above a diagram. A leader's term is no fault, so it does not shade the operations. */
export type Band = FaultWindow & { readonly isTerm?: true };

/** The periods in which a node said that it led. Each node has its own row, because a deposed leader overlaps its successor. */
export function leaderTerms(history: History): readonly Band[] {
  const notes = notedLines(history).flatMap(({ note, op: { time } }) =>
    note.note === "leader" || note.note === "not-leader" ? { ...note, time } : [],
  );
  // The nodes are no longer asked after the last heal.
  const endNs = Math.max(faultRecords(history).at(-1)?.op.time ?? 0, notes.at(-1)?.time ?? 0);
  return notes.flatMap(({ node, note, time: fromNs }, at) => {
    const toNs = notes.find((it, later) => later > at && it.node === node)?.time ?? endNs;
    const labels = { fault: `${node} leads`, target: node, description: "leader" };
    return note === "leader" ? { ...labels, nodes: [node], fromNs, toNs, isTerm: true } : [];
  });
}
