import type { Rest } from "../../consistency/convergence/settling.ts";
import type { Adding, Moment, SetHistory, SetRead } from "./set-history.ts";

/** What the reads show about one element. */
export interface ElementOutcome {
  readonly adding: Adding;
  /** The completion of the first read that returned the element. */
  readonly firstSeen: Moment | null;
  /** The last-invoked read that returned the element, and the last-invoked read that did not. */
  readonly lastPresent: SetRead | null;
  readonly lastAbsent: SetRead | null;
  /** For an element known before the settling period: one settled read that returned it, and all that did not. */
  readonly foundBy: SetRead | null;
  readonly missedBy: readonly SetRead[];
}

type MutableOutcome = { -readonly [K in keyof ElementOutcome]: ElementOutcome[K] } & {
  readonly missedBy: SetRead[];
};

/** The outcome of each element, indexed by element number. Linear in the total size of the reads. */
export function elementOutcomes(set: SetHistory, rest: Rest): readonly ElementOutcome[] {
  const outcomes = set.addings.map(
    (adding): MutableOutcome => ({
      adding,
      firstSeen: null,
      lastPresent: null,
      lastAbsent: null,
      foundBy: null,
      missedBy: [],
    }),
  );
  findPresence(set, outcomes);
  findLastAbsent(set, outcomes);
  for (const read of set.reads)
    if (read.isFinal || read.call.ns >= rest.settledNs) noteSettled(read, outcomes, rest.quietNs);
  return outcomes;
}

/** Uses typed arrays, because the reads may return millions of elements in total. */
function findPresence(set: SetHistory, outcomes: readonly MutableOutcome[]): void {
  const last = new Int32Array(outcomes.length).fill(-1);
  const first = new Int32Array(outcomes.length).fill(-1);
  const firstLine = new Float64Array(outcomes.length).fill(Number.POSITIVE_INFINITY);
  for (const [at, { elements, end }] of set.reads.entries()) {
    const { line } = end;
    for (let i = 0; i < elements.length; i++) {
      const element = elements[i] as number;
      last[element] = at;
      if (line >= (firstLine[element] as number)) continue;
      firstLine[element] = line;
      first[element] = at;
    }
  }
  for (const [element, outcome] of outcomes.entries()) {
    outcome.lastPresent = set.reads[last[element] ?? -1] ?? null;
    outcome.firstSeen = set.reads[first[element] ?? -1]?.end ?? null;
  }
}

/** Scans the reads backward and tracks only the elements that no read has missed yet, which is a small set. */
function findLastAbsent(set: SetHistory, outcomes: readonly MutableOutcome[]): void {
  const seenIn = new Int32Array(outcomes.length).fill(-1);
  const neverMissed = Int32Array.from(outcomes.keys());
  let left = neverMissed.length;
  for (let at = set.reads.length - 1; at >= 0 && left > 0; at--) {
    const read = set.reads[at] as SetRead;
    const { elements } = read;
    for (let i = 0; i < elements.length; i++) seenIn[elements[i] as number] = at;
    let kept = 0;
    for (let i = 0; i < left; i++) {
      const element = neverMissed[i] as number;
      if (seenIn[element] === at) neverMissed[kept++] = element;
      else (outcomes[element] as MutableOutcome).lastAbsent = read;
    }
    left = kept;
  }
}

/** An indeterminate add may take effect during the final reads, so it counts only if it was seen before them. */
function noteSettled(read: SetRead, outcomes: readonly MutableOutcome[], quietNs: number): void {
  const present = new Set(read.elements);
  for (const [element, outcome] of outcomes.entries()) {
    const known = outcome.adding.acknowledged ?? outcome.firstSeen;
    if (known === null || known.ns > quietNs || known.line > read.call.line) continue;
    if (!present.has(element)) outcome.missedBy.push(read);
    else outcome.foundBy ??= read;
  }
}
