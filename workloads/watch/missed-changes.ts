import { canonicalJson } from "../../harness/core/json.ts";
import type { DraftFinding } from "../../harness/core/render.ts";
import { opRef, opRefs, text } from "../../harness/core/text.ts";
import type { Stretch } from "./stretches.ts";
import type { WatchedKey, Write } from "./watched-key.ts";
import { findingOf, nameOf } from "./wrong-changes.ts";

/** Watchers who know less than others although everything has settled. */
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
      text`${nameOf(watch)} asked when everything had settled, and knew of nothing after revision ${last}; ${nameOf(other)} was told of ${canonicalJson(value)} at ${revision}`,
      [watch.end, other.end],
    ),
  );
}

/** Changes that others were told of, and this watcher was not, although it was told of one before and of one after. */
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
    const message = text`${nameOf(watch)} was told of revision ${String(all[places[at] ?? 0]?.[0])}, and never of ${canonicalJson(value)} at ${revision}, which ${nameOf(other)} was told of`;
    return [findingOf(key, "missed-change", message, [watch.end, other.end])];
  });
}

/**
 * Acknowledged writes that no watcher was told of, although one was told of a change before and of one after, or that there is no
 * more. One write is before another when it was acknowledged before the other began.
 */
export function untoldWrites(
  { changes, key, writes }: WatchedKey,
  stretches: readonly Stretch[],
): readonly DraftFinding[] {
  const names = new Set([...changes.values()].map(({ value }) => canonicalJson(value)));
  const told = [...changes].flatMap(([revision, { value }]) => {
    const write = writes.get(canonicalJson(value));
    return write === undefined ? [] : [{ revision, write }];
  });
  const untold = [...writes.values()].filter(
    ({ invoke, outcome }) => outcome === "ok" && !names.has(canonicalJson(invoke.value)),
  );
  const before = highestBefore(untold, told);
  const after = lowestAfter(untold, told);
  return untold.flatMap((write) => {
    const from = before.get(write);
    const to = after.get(write) ?? Number.POSITIVE_INFINITY;
    const stretch = stretches.find((one) => from !== undefined && one.from <= from && one.to >= to);
    if (stretch === undefined) return [];
    const next = to === Number.POSITIVE_INFINITY ? "that nothing came after it" : `of ${to}`;
    const message = text`${nameOf(stretch.watch)} was told of revision ${String(from)} and ${next}, and nobody of ${canonicalJson(write.invoke.value)}, which was written and acknowledged between them (${opRef(write.invoke.index)})`;
    return [findingOf(key, "missed-change", message, [write.invoke, stretch.watch.end])];
  });
}

interface ToldWrite {
  readonly revision: number;
  readonly write: Write;
}

const endOf = ({ end }: Write) => end?.index ?? Number.POSITIVE_INFINITY;

/** For each write the highest revision of those that were acknowledged before it began. */
function highestBefore(writes: readonly Write[], told: readonly ToldWrite[]) {
  const ended = told.toSorted((a, b) => endOf(a.write) - endOf(b.write));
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

/** For each write the lowest revision of those that began after it was acknowledged. */
function lowestAfter(writes: readonly Write[], told: readonly ToldWrite[]) {
  const begun = told.toSorted((a, b) => b.write.invoke.index - a.write.invoke.index);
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

/** Changes in another order than that in which clients wrote, one after the other. */
export function turnedChanges({ changes, key, writes }: WatchedKey): readonly DraftFinding[] {
  const found: DraftFinding[] = [];
  let latest: ToldWrite | null = null;
  for (const [revision, { value }] of changes) {
    const write = writes.get(canonicalJson(value));
    if (write === undefined) continue;
    if (latest !== null && endOf(write) < latest.write.invoke.index) {
      const { invoke } = latest.write;
      const message = text`${canonicalJson(invoke.value)} came at revision ${latest.revision}, before ${canonicalJson(value)} at ${revision}, which had been acknowledged when it was written (${opRefs([write.invoke.index, invoke.index])})`;
      found.push(findingOf(key, "reordered-change", message, [write.invoke, invoke]));
    }
    if (latest === null || write.invoke.index > latest.write.invoke.index)
      latest = { write, revision };
  }
  return found;
}
