import type { ConsistencyModel } from "../core/verdicts/consistency.ts";

/** Whether all clients must eventually read the same value. True by default, when nothing is claimed. */
export function mustConverge(claimed: readonly ConsistencyModel[] | null): boolean {
  if (claimed === null) return true;
  return claimed.includes("convergence") || claimed.includes("linearizable");
}
