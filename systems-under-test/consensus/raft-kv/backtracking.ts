import type { LogView } from "./log.ts";

/** A follower's hint about where its log may match the leader's, sent after a failed consistency check. */
export interface BackupHint {
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/*
 * Fast backtracking skips whole terms instead of single entries (Raft paper, end of section 5.3; this two-sided form is
 * etcd's). The logs match up to some index m, and terms never decrease along a log. If one side's term at an index is
 * higher than the other side's term at the end of the range, that index must be above m. Both sides can therefore skip
 * such entries without skipping m.
 */

/** The hint of a follower that lacks the leader's entry at `prevIndex` with term `prevTerm`. */
export function backupHint(log: LogView, prevIndex: number, prevTerm: number): BackupHint {
  const hintIndex = Math.max(log.baseIndex, log.lastIndexUpTo(prevIndex, prevTerm));
  return { hintIndex, hintTerm: log.termAt(hintIndex) };
}

/** The leader's next `prevIndex` after a hint. It is lower than the rejected one. */
export function backedUpPrevIndex(log: LogView, { hintIndex, hintTerm }: BackupHint): number {
  return log.lastIndexUpTo(hintIndex, hintTerm);
}
