import type { WriteWait } from "../../cluster/cluster.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import type { SimNode } from "./sim-node.ts";

/** The minimum delay after a write. In a replayed schedule, an event at the same instant could precede the write. */
const MIN_LAG_NS = 1_000;

/** Implements `Processes.untilWriting` for these disks. */
export function untilWriting(
  clock: Clock,
  disks: readonly Pick<SimNode["disk"], "onWritten">[],
  { withinMs, writes, kind, lagMs }: WriteWait,
): Promise<void> {
  const lagNs = Math.max(MIN_LAG_NS, Math.round(lagMs * NS_PER_MS));
  return new Promise((resolve) => {
    const endAt = (atNs: number): void => {
      cancel();
      for (const stopListening of listeners) stopListening();
      clock.schedule(atNs, resolve);
    };
    let left = writes;
    const onWritten = ({ replaces }: { readonly replaces: boolean }): void => {
      if (kind === "overwrite" && !replaces) return;
      if (--left === 0) endAt(clock.now() + lagNs);
    };
    const listeners = disks.map((disk) => disk.onWritten(onWritten));
    const cancel = clock.schedule(clock.now() + withinMs * NS_PER_MS, () => endAt(clock.now()));
  });
}
