// What the disk faults of servers have in common, in containers and under a stepper.

import type { CrashPoint, InjectionOf } from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import type { ProcessState, Verification } from "../cluster.ts";

/** How long a server runs on after a disk error has been healed. */
export const AFTER_ERROR_MS = 1_000;

/**
 * A journal can commit at any time, and then keeps names without the data behind them. That is the worst case between a
 * rename and a sync. Before a rename and after a sync, the worst case is that the journal commits nothing. At another
 * change of names or sizes, a lost journal would only look like a crash at an earlier call.
 * @returns undefined at a write, where either can be worse.
 */
export function keepsMetadata({ at }: CrashPoint): boolean | undefined {
  return at.endsWith("write") ? undefined : at !== "before-rename" && at !== "after-fsync";
}

export function notReached(
  id: NodeId,
  state: ProcessState,
  what: string,
  withinMs: number,
): Verification {
  const unsupported = `${id} ${what} within ${withinMs / 1_000} s`;
  return { holds: false, evidence: { calls: 0, state }, unsupported };
}

/** What a node failed to do if it reached none of the points. */
export function pointsText({ points, startsNode }: InjectionOf<"crash-point">): string {
  const kinds = [...new Set(points.map(({ at }) => at.split("-")[1]))];
  const calls = kinds.length > 2 ? "disk" : kinds.join(" or ");
  const [file, ...others] = new Set(points.map((it) => it.file));
  const on = file === undefined || others.length > 0 ? "" : ` on ${file}`;
  return `did not reach the chosen ${calls} call${on}${startsNode ? " during its restart or" : ""}`;
}
