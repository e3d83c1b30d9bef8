import { totalmem } from "node:os";
import { collectGarbage, freeHeapBytes, usableHeapBytes } from "../core/heap.ts";
import type { Op } from "../core/history/op.ts";
import type { Case } from "./case.ts";
import { claimedBy } from "./claims.ts";

/** The number of lines between two measurements. One line can hold a large value, so the heap is measured often. */
const HEAP_INTERVAL = 64;
const RESIDENT_INTERVAL = 4_096;

/** The heap that checking takes for each operation, if the checkers read columns and if they read objects. */
const COLUMN_HEAP_BYTES = 60;
const OBJECT_HEAP_BYTES = 2_000;
/** The report keeps the texts of a limited number of operations. */
const REPORT_HEAP_BYTES = 200;
const REPORTED_OPERATIONS = 250_000;
/** The typed arrays that recording and checking add for each operation. They are not on the heap. */
const ARRAY_BYTES = 200;
const USABLE_SHARE_OF_MACHINE = 0.8;
/** A `Map` holds at most 2^24 entries, and checkers keep one for each operation. */
const MAX_OPERATIONS = 16_000_000;
/** The run stops unless a collection frees this share of the heap, because the next one would follow too soon. */
const HEADROOM_SHARE = 0.1;

export interface MemoryGuard {
  /** Aborts when the history has become as long as can still be checked. The run should heal and make final reads. */
  readonly short: AbortSignal;
  /** Aborts if those last phases use up half of the remaining room. The run should end at once. */
  readonly exhausted: AbortSignal;
  onOp(op: Op): void;
}

/** Watches this process's memory during a run. Node.js cannot recover from a full heap, so the run must stop before. */
export function guardMemory(testCase: Case): MemoryGuard {
  const short = new AbortController();
  const exhausted = new AbortController();
  const machineBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const readsColumns = checkersReadColumns(testCase);
  const freeAtStart = freeHeapBytes();
  /** The heap that would be left while the history is checked. */
  const spareBytes = (operations: number, share: number): number => {
    const free = freeHeapBytes();
    // Checkers that read objects also copy and index the values, which are most of what the run has added to the heap.
    const checking = readsColumns
      ? operations * COLUMN_HEAP_BYTES
      : operations * OBJECT_HEAP_BYTES + Math.max(0, freeAtStart - free);
    return (
      free - share * (checking + Math.min(operations, REPORTED_OPERATIONS) * REPORT_HEAP_BYTES)
    );
  };
  const fitsHeap = (operations: number, share: number): boolean => {
    if (spareBytes(operations, share) > 0) return true;
    collectGarbage();
    return spareBytes(operations, share) > share * HEADROOM_SHARE * usableHeapBytes();
  };
  const fitsMachine = (operations: number, share: number): boolean =>
    process.memoryUsage.rss() + share * operations * ARRAY_BYTES <
    USABLE_SHARE_OF_MACHINE * machineBytes;
  return {
    short: short.signal,
    exhausted: exhausted.signal,
    onOp({ index }) {
      const lines = index + 1;
      if (lines % HEAP_INTERVAL !== 0 || exhausted.signal.aborted) return;
      const [next, share] = short.signal.aborted ? [exhausted, 0.5] : [short, 1];
      const fits =
        (share * lines) / 2 < MAX_OPERATIONS &&
        fitsHeap(lines / 2, share) &&
        (lines % RESIDENT_INTERVAL !== 0 || fitsMachine(lines / 2, share));
      if (!fits) next.abort();
    },
  };
}

/** If values repeat, linearizability needs a search, which reads objects. */
function checkersReadColumns(testCase: Case): boolean {
  const { plan, workload } = testCase;
  const checkers = workload.checkers(claimedBy(testCase), plan.settings);
  return plan.valueCount === null && checkers.every((checker) => checker.readsColumns === true);
}
