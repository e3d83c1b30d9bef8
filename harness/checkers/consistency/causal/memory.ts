import { findBrokenView, isBrokenView } from "../pram/find-broken-view.ts";
import { groundsOf } from "../pram/witness.ts";
import { type CausalOrder, causalBase, pathBetween } from "./causal-order.ts";

/** A session whose reads cannot be explained by any order of writes that respects causal order. */
export interface BrokenMemory {
  readonly anomaly: "WriteHBInitRead" | "CyclicHB";
  readonly session: number;
  /** A superset of the operations that show the anomaly. */
  readonly ids: readonly number[];
}

/** Finds WriteHBInitRead and CyclicHB: a session's reads force an order of writes that contradicts those reads. */
export function brokenMemory(order: CausalOrder): BrokenMemory | null {
  const broken = findBrokenView(causalBase(order));
  if (broken === null) return null;
  const { base, cycle, view } = broken;
  const ids = groundsOf(base, view, cycle, (from, to) => pathBetween(order, from, to));
  const anomaly = view.broken?.kind === "initial" ? "WriteHBInitRead" : "CyclicHB";
  return { anomaly, session: view.session, ids };
}

/** Whether this session violates causal memory. */
export function isMemoryBroken(order: CausalOrder, session: number): boolean {
  return isBrokenView(causalBase(order), session);
}
