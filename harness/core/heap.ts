import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { HarnessError } from "./errors.ts";

const MB = 2 ** 20;
/** V8 reports a limit that includes the young generation, which cannot hold lasting data. */
const YOUNG_GENERATION_BYTES = 48 * MB;
/** V8 gives up when repeated collections leave the heap more than about 80% full. */
const USABLE_SHARE = 0.8;
/** Smaller allocations are not worth a measurement. */
const NEGLIGIBLE_BYTES = MB;

/** The heap has no room for some work, which was therefore not started or not finished. */
export class HeapShortage extends HarnessError {}

/**
 * Call this before work that needs a lot of heap, because Node.js cannot recover once the heap is full.
 * @param work a phrase that starts a sentence, such as "Checking 5 operations".
 * @throws HeapShortage if `bytes` more would not fit.
 */
export function requireHeap(bytes: number, work: string): void {
  if (hasHeapFor(bytes)) return;
  const needs = `needs about ${Math.ceil(bytes / MB)} MB of heap, and ${Math.max(0, Math.floor(freeHeapBytes() / MB))} MB are free`;
  throw new HeapShortage(`${work} ${needs}`, { hint: largerHeapHint(bytes) });
}

let unmeasuredBytes = 0;

/**
 * Call this in work whose heap use cannot be estimated in advance, for each thing that it keeps.
 * @throws HeapShortage if the heap is nearly full.
 */
export function watchHeap(bytes: number, work: string): void {
  unmeasuredBytes += bytes;
  if (unmeasuredBytes < NEGLIGIBLE_BYTES) return;
  unmeasuredBytes = 0;
  if (!hasHeapFor(2 * NEGLIGIBLE_BYTES))
    throw new HeapShortage(`${work} filled the heap`, { hint: largerHeapHint() });
}

/** Whether `bytes` more fit into the heap. Collects garbage before it returns false. */
export function hasHeapFor(bytes: number): boolean {
  if (bytes < NEGLIGIBLE_BYTES || bytes <= freeHeapBytes()) return true;
  collectGarbage();
  return bytes <= freeHeapBytes();
}

/**
 * The number of bytes that can safely be added to the heap. Old garbage counts as used. The young generation does not,
 * because it is nearly all garbage.
 */
export function freeHeapBytes(): number {
  let free = usableHeapBytes();
  for (const { space_name: name, space_used_size: used } of getHeapSpaceStatistics())
    if (name !== "new_space") free -= used;
  return free;
}

export function usableHeapBytes(): number {
  return USABLE_SHARE * heapLimitBytes();
}

/** Suggests a heap that is at least twice as large, and has room for `bytes` more. */
export function largerHeapHint(bytes = 0): string {
  const wanted = heapLimitBytes() + Math.max(heapLimitBytes(), bytes / USABLE_SHARE);
  const megabytes = 2 ** Math.ceil(Math.log2(wanted / MB));
  return `Give Node.js a larger heap with NODE_OPTIONS=--max-old-space-size=${megabytes}.`;
}

let limitBytes: number | undefined;

function heapLimitBytes(): number {
  if (limitBytes !== undefined) return limitBytes;
  const flags = `${process.env.NODE_OPTIONS} ${process.execArgv.join(" ")}`;
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  const total = getHeapStatistics().heap_size_limit;
  limitBytes = Math.min(total, Number(given) * MB || total - YOUNG_GENERATION_BYTES);
  return limitBytes;
}

let collect: (() => void) | undefined;

/** Runs a full collection, which takes about a second for each gigabyte of live objects. */
export function collectGarbage(): void {
  if (collect === undefined) {
    // The flag affects only contexts that are created later.
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as () => void;
  }
  collect();
}
