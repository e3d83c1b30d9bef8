import type { ProofEdge } from "../../../core/verdicts/transaction-proof.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";

type CloserName = Required<Pick<Finding, "called" | "meaning">>;

const LOST_UPDATE: CloserName = {
  called: "lost update",
  meaning: "A transaction overwrote another transaction's write without having seen it.",
};
const STALE_READ: CloserName = {
  called: "stale read",
  meaning: "A transaction missed a write of a transaction that completed before it started.",
};
const MISSED_OWN_WRITE: CloserName = {
  called: "stale read of one client",
  meaning: "A client missed a value that it had written or read in an earlier transaction.",
};
const RESURRECTED_ROW: CloserName = {
  called: "resurrected row",
  meaning: "A transaction read a row that had been deleted before it started.",
};

/** A more specific, common name for a cycle, where Adya's name covers several cases. Null if there is none. */
export function closerName(edges: readonly ProofEdge[]): CloserName | null {
  const misses = edges.filter(({ kind }) => kind === "rw");
  const others = edges.filter(({ kind }) => kind !== "rw");
  if (misses.length === 0) return null;
  if (edges.length === 2 && isOnOneKey(edges) && others.every(({ kind }) => kind === "ww"))
    return LOST_UPDATE;
  if (misses.length !== 1 || others.length === 0) return null;
  const isOfTime = others.every(({ kind }) => kind === "realtime" || kind === "process");
  if (isOfTime && misses[0]?.value === null) return RESURRECTED_ROW;
  if (others.every(({ kind }) => kind === "realtime")) return STALE_READ;
  return others.every(({ kind }) => kind === "process") ? MISSED_OWN_WRITE : null;
}

function isOnOneKey(edges: readonly ProofEdge[]): boolean {
  return new Set(edges.map(({ key }) => JSON.stringify(key))).size === 1;
}
