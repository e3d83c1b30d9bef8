import { canonicalJson } from "../../core/values/json.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { opRef, opRefs, text } from "../../core/verdicts/text.ts";
import type { Stretch } from "./stretches.ts";
import type { WatchedKey, Write } from "./watched-key.ts";
import { findingOf, nameOf } from "./wrong-changes.ts";

/** Finds watchers that are still behind after the settling period. */
export function laggards(
  { changes, key }: WatchedKey,
  stretches: readonly Stretch[],
): readonly DraftFinding[] {
  const newest = [...changes].at(-1);
  if (newest === undefined) return [];
  const [revision, { value, watch: other }] = newest;
  const late = stretches.filter(
    ({ last, to }) => to === Number.POSITIVE_INFINITY && last < revision,
  );
  return late.map(({ last, watch }) =>
    findingOf(
      key,
      "missed-change",
      text`${nameOf(watch)} polled after the settling period, and received nothing after revision ${last}; ${nameOf(other)} received ${canonicalJson(value)} at revision ${revision}`,
      [watch.end, other.end],
    ),
  );
}

/** Finds changes that a watcher skipped, although other watchers received them. */
export function skippedChanges({ changes, key, watches }: WatchedKey): readonly DraftFinding[] {
  const all = [...changes];
  const placeOf = new Map(all.map(([revision], place) => [revision, place]));
  return watches.flatMap((watch) => {
    const known = watch.after === null ? [] : [watch.after];
    const places = [...known, ...watch.changes.map(([revision]) => revision)].flatMap(
      (revision) => placeOf.get(revision) ?? [],
    );
    const at = places.findIndex((place, nth) => nth > 0 && place > (places[nth - 1] ?? 0) + 1);
    const skipped = all[(places[at - 1] ?? 0) + 1];
    if (at < 0 || skipped === undefined) return [];
    const [revision, { value, watch: other }] = skipped;
    const message = text`${nameOf(watch)} received revision ${String(all[places[at] ?? 0]?.[0])}, but never ${canonicalJson(value)} at revision ${revision}, which ${nameOf(other)} received`;
    return [findingOf(key, "missed-change", message, [watch.end, other.end])];
  });
}

/**
 * Finds acknowledged writes that no watcher received, although one received an earlier change and then either a later
 * change or the end of the stream. A write is earlier if it was acknowledged before the other started.
 */
export function undeliveredWrites(
  { changes, key, writes }: WatchedKey,
  stretches: readonly Stretch[],
): readonly DraftFinding[] {
  const names = new Set([...changes.values()].map(({ value }) => canonicalJson(value)));
  const delivered = [...changes].flatMap(([revision, { value }]) => {
    const write = writes.get(canonicalJson(value));
    return write === undefined ? [] : [{ revision, write }];
  });
  const undelivered = [...writes.values()].filter(
    ({ invoke, outcome }) => outcome === "ok" && !names.has(canonicalJson(invoke.value)),
  );
  const before = highestBefore(undelivered, delivered);
  const after = lowestAfter(undelivered, delivered);
  return undelivered.flatMap((write) => {
    const from = before.get(write);
    const to = after.get(write) ?? Number.POSITIVE_INFINITY;
    const stretch = stretches.find((one) => from !== undefined && one.from <= from && one.to >= to);
    if (stretch === undefined) return [];
    const next = to === Number.POSITIVE_INFINITY ? "then no more changes" : `revision ${to}`;
    const message = text`${nameOf(stretch.watch)} received revision ${String(from)} and ${next}, but no watcher received ${canonicalJson(write.invoke.value)}, which was written and acknowledged in between (${opRef(write.invoke.index)})`;
    return [findingOf(key, "missed-change", message, [write.invoke, stretch.watch.end])];
  });
}

interface DeliveredWrite {
  readonly revision: number;
  readonly write: Write;
}

const endOf = ({ end }: Write) => end?.index ?? Number.POSITIVE_INFINITY;

/** For each write, the highest revision among the writes acknowledged before it started. */
function highestBefore(writes: readonly Write[], delivered: readonly DeliveredWrite[]) {
  const ended = delivered.toSorted((a, b) => endOf(a.write) - endOf(b.write));
  const found = new Map<Write, number>();
  let highest: number | undefined;
  let at = 0;
  for (const write of writes.toSorted((a, b) => a.invoke.index - b.invoke.index)) {
    for (let one = ended[at]; one && endOf(one.write) < write.invoke.index; one = ended[++at])
      highest = Math.max(highest ?? one.revision, one.revision);
    if (highest !== undefined) found.set(write, highest);
  }
  return found;
}

/** For each write, the lowest revision among the writes that started after it was acknowledged. */
function lowestAfter(writes: readonly Write[], delivered: readonly DeliveredWrite[]) {
  const begun = delivered.toSorted((a, b) => b.write.invoke.index - a.write.invoke.index);
  const found = new Map<Write, number>();
  let lowest: number | undefined;
  let at = 0;
  for (const write of writes.toSorted((a, b) => endOf(b) - endOf(a))) {
    for (let one = begun[at]; one && one.write.invoke.index > endOf(write); one = begun[++at])
      lowest = Math.min(lowest ?? one.revision, one.revision);
    if (lowest !== undefined) found.set(write, lowest);
  }
  return found;
}

/** Finds revisions that contradict the real-time order of their writes. */
export function reorderedChanges({ changes, key, writes }: WatchedKey): readonly DraftFinding[] {
  const found: DraftFinding[] = [];
  let latest: DeliveredWrite | null = null;
  for (const [revision, { value }] of changes) {
    const write = writes.get(canonicalJson(value));
    if (write === undefined) continue;
    if (latest !== null && endOf(write) < latest.write.invoke.index) {
      const { invoke } = latest.write;
      const message = text`${canonicalJson(invoke.value)} has revision ${latest.revision} and ${canonicalJson(value)} has revision ${revision}, but ${canonicalJson(value)} was acknowledged before ${canonicalJson(invoke.value)} was written (${opRefs([write.invoke.index, invoke.index])})`;
      found.push(findingOf(key, "reordered-change", message, [write.invoke, invoke]));
    }
    if (latest === null || write.invoke.index > latest.write.invoke.index)
      latest = { write, revision };
  }
  return found;
}
