import type { Process, TimeNs } from "../../core/ids.ts";
import type { Watch, WatchedKey } from "./watched-key.ts";

/** A range of revisions in which one watcher should have received every change. */
export interface Stretch {
  readonly from: number;
  /** Infinity if the watcher polled again after the settling period. */
  readonly to: number;
  /** The last revision that the watcher received. */
  readonly last: number;
  /** The last watch of the range. */
  readonly watch: Watch;
}

/** A range continues as long as each watch resumes where the previous one ended. */
export function stretchesOf({ watches }: WatchedKey, settledNs: TimeNs): readonly Stretch[] {
  const done: Stretch[] = [];
  const open = new Map<Process, Stretch>();
  for (const watch of watches) {
    const { process, time } = watch.invoke;
    const before = open.get(process);
    const goesOn = before !== undefined && before.last === watch.after;
    if (before !== undefined && !goesOn) done.push(before);
    const last = watch.changes.at(-1)?.[0] ?? watch.after;
    const from = goesOn ? before.from : (watch.after ?? watch.changes[0]?.[0]);
    if (from === undefined || last === null) continue;
    const to = time >= settledNs ? Number.POSITIVE_INFINITY : last;
    open.set(process, { from, to, last, watch });
  }
  return [...done, ...open.values()];
}
