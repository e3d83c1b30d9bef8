import { type FaultWindow, faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { roundedMs, type TimeNs } from "../../core/ids.ts";
import { BLOCKING_CHECKER, type BlockedSpan, type Blocking } from "../../core/verdicts/blocking.ts";
import type { Checker } from "../../core/verdicts/checker.ts";

const MAX_REPORTED = 50;

/**
 * Measures how long keys stayed locked by transactions that were waiting for a node to report their outcome.
 * The result is always valid, because blocking is a documented property of some protocols.
 */
export function blocking(): Checker {
  return {
    name: BLOCKING_CHECKER,
    async check(history) {
      return { valid: true, details: { ...figuresOf(history) } };
    },
  };
}

interface Span extends Omit<BlockedSpan, "toNs"> {
  readonly toNs: TimeNs;
  readonly isOpen: boolean;
}

function figuresOf(history: History): Blocking {
  const endNs = history.endNs;
  const spans = harnessNotes(history).flatMap((note): readonly Span[] =>
    note.note === "blocked"
      ? [{ ...note, toNs: note.toNs ?? endNs, isOpen: note.toNs === null }]
      : [],
  );
  const longest = spans.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  const windows = faultWindows(history);
  return {
    transactions: new Set(spans.map(({ id }) => id)).size,
    longestMs: longest[0] ? roundedMs(lengthOf(longest[0])) : 0,
    byKey: byKey(spans),
    longest: longest.slice(0, MAX_REPORTED).map((span) => ({
      keys: [...span.keys],
      node: span.node,
      waitingFor: span.waitingFor,
      fromMs: roundedMs(span.fromNs),
      forMs: roundedMs(lengthOf(span)),
      isOpen: span.isOpen,
      faults: faultsMeanwhile(span, windows),
    })),
  };
}

/** If two transactions block a key at the same time (before and after a restart), the overlap counts once. */
function byKey(spans: readonly Span[]): Blocking["byKey"] {
  const totals = new Map<string, { untilNs: TimeNs; totalNs: number }>();
  for (const { fromNs, keys, toNs } of spans.toSorted((a, b) => a.fromNs - b.fromNs))
    for (const key of keys) {
      const own = totals.get(key) ?? { untilNs: 0, totalNs: 0 };
      own.totalNs += Math.max(0, toNs - Math.max(fromNs, own.untilNs));
      own.untilNs = Math.max(own.untilNs, toNs);
      totals.set(key, own);
    }
  const longestFirst = [...totals].sort(([, a], [, b]) => b.totalNs - a.totalNs);
  return Object.fromEntries(longestFirst.map(([key, { totalNs }]) => [key, roundedMs(totalNs)]));
}

function faultsMeanwhile(
  { fromNs, node, toNs, waitingFor }: Span,
  windows: readonly FaultWindow[],
): readonly string[] {
  const meanwhile = windows.filter(
    (window) => window.fromNs < toNs && (window.toNs ?? Number.POSITIVE_INFINITY) > fromNs,
  );
  const named = meanwhile.flatMap(({ fault, nodes }): readonly string[] => {
    if (fault === "partition") return [fault];
    const hit = [waitingFor, node].filter((each) => nodes.includes(each));
    return hit.length === 0 ? [] : [`${fault} of ${[...new Set(hit)].join(" ")}`];
  });
  return [...new Set(named)];
}

function lengthOf({ fromNs, toNs }: Span): number {
  return Math.max(0, toNs - fromNs);
}
