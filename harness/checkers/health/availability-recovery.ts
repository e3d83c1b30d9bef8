import type { History } from "../../core/history/history.ts";
import type { LineColumns } from "../../core/history/line-columns.ts";
import { clientLines } from "../../core/history/operation-types.ts";
import { type Heal, heals } from "../../core/history/recovery-status.ts";
import type { TimeNs } from "../../core/ids.ts";
import { forEachOutage } from "./availability-outage.ts";

/** Nodes without a quorum may still serve reads, so only other operations show a full recovery. */
const READ = "read";

/**
 * What followed a heal. `served`: an operation other than a read succeeded (or a read, if clients sent only reads).
 * `reads-only`: only reads succeeded. `none`: nothing succeeded. `unasked`: clients sent no request.
 */
export type Recovery =
  | { readonly heal: Heal; readonly state: "served"; readonly afterNs: number }
  | { readonly heal: Heal; readonly state: "reads-only" | "none" | "unasked" };

type Lines = ReturnType<typeof clientLines>;

/**
 * Measures recovery after each heal that left no fault active. Other active faults would distort the time.
 * @param ofType the lines of one operation type. Clients may send none for a long time, so only the longest outage
 * between the heal and the next success counts.
 */
export function recoveries(history: History, ofType?: Lines): readonly Recovery[] {
  const all = untilNextSuccess(history, ofType ?? clientLines(history));
  if (ofType === undefined || all.length === 0) return all;
  const servedNs = all.map((it) => it.heal.timeNs + (it.state === "served" ? it.afterNs : 0));
  const waitsNs = all.map(() => 0);
  let first = 0;
  forEachOutage(history, ofType, (fromNs, toNs) => {
    while ((servedNs[first] ?? Infinity) < toNs) first++;
    for (let at = first; at < all.length; at++) {
      const healNs = (all[at] as Recovery).heal.timeNs;
      if (healNs >= toNs) break;
      waitsNs[at] = Math.max(waitsNs[at] ?? 0, toNs - Math.max(fromNs, healNs));
    }
  });
  return all.map((it, at) => (it.state === "served" ? { ...it, afterNs: waitsNs[at] ?? 0 } : it));
}

function untilNextSuccess(history: History, { isServed, positions }: Lines): readonly Recovery[] {
  const { lines } = history;
  const after: Suffix = { isAsked: false, isWriteAsked: false, anyNs: null, writeNs: null };
  const results: Recovery[] = [];
  let place = positions.length - 1;
  for (const heal of history.view(completeHeals).toReversed()) {
    const healedAt = history.findLine(heal.index);
    for (; place >= 0 && (positions[place] as number) > healedAt; place--) {
      const at = positions[place] as number;
      takeEarlier(after, lines, at, isServed(at));
    }
    results.push(recoveryFrom(heal, after));
  }
  return results.reverse();
}

/** A summary of the history after some position. */
interface Suffix {
  isAsked: boolean;
  isWriteAsked: boolean;
  /** The time of the next success of any operation, and of an operation other than a read. */
  anyNs: TimeNs | null;
  writeNs: TimeNs | null;
}

/** Extends the summary backward by the client's line at position `at`. */
function takeEarlier(after: Suffix, lines: LineColumns, at: number, isServed: boolean): void {
  const isWriteLike = lines.f(at) !== READ;
  if (lines.type(at) === "invoke") {
    after.isAsked = true;
    after.isWriteAsked ||= isWriteLike;
  } else if (isServed) {
    after.anyNs = lines.time(at);
    if (isWriteLike) after.writeNs = after.anyNs;
  }
}

function recoveryFrom(heal: Heal, after: Readonly<Suffix>): Recovery {
  if (!after.isAsked) return { heal, state: "unasked" };
  if (after.anyNs === null) return { heal, state: "none" };
  const servedNs = after.isWriteAsked ? after.writeNs : after.anyNs;
  if (servedNs === null) return { heal, state: "reads-only" };
  return { heal, state: "served", afterNs: servedNs - heal.timeNs };
}

function completeHeals(history: History): readonly Heal[] {
  return heals(history).filter(({ isComplete }) => isComplete);
}
