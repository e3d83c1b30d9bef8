import { type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { microseconds } from "./encode-table.ts";
import type { BoundsChart, BoundsPoint } from "./page-facts.ts";

/** Maximum number of points and of line steps in a bounds chart. */
export const MAX_POINTS = 5_000;
export const MAX_BOUNDS = 5_000;

/**
 * Chart data for one queue. Elements are numbered in enqueue order and plotted at their dequeue time, next to lines
 * that count enqueues and dequeues. A point's horizontal distance from the upper line is the element's time in the
 * queue. A point off the lower line was dequeued out of order or had a slow enqueue.
 * Duplicated and unexpected elements are invalid. So is a lost element, which is plotted at its enqueue time: it
 * was never dequeued, although a later element was or the queue was later found empty.
 *
 * @param place the part of the title that names the key.
 */
export function queueChart(operations: readonly Operation[], place: string): BoundsChart | null {
  const tally = tallyOf(operations);
  const items = [...tally.elements.values()]
    .filter(wasEnqueued)
    .sort((a, b) => putLine(a) - putLine(b));
  if (items.length === 0) return null;
  const numbers = new Map(items.map((element, at) => [element, at + 1]));
  const dequeued = [...tally.elements.values()]
    .flatMap((element) =>
      element.taken.map((end, at) => {
        const point: BoundsPoint = [microseconds(end.time), numbers.get(element) ?? 0];
        return { point, isWrong: at >= element.put.length };
      }),
    )
    .sort((left, right) => left.point[0] - right.point[0]);
  const missed = missedOf(items, tally).map((element): BoundsPoint => {
    return [putUs(element), numbers.get(element) ?? 0];
  });
  const pick = (wanted: boolean) =>
    dequeued.flatMap((one) => (one.isWrong === wanted ? [one.point] : []));
  return {
    title: `Queue elements${place}: enqueues and dequeues`,
    labels: ["dequeued", "enqueued"],
    bounds: linesOf(items).slice(-MAX_BOUNDS),
    seen: pick(false).slice(-MAX_POINTS),
    wrong: [...pick(true), ...missed].slice(-MAX_POINTS),
  };
}

interface QueuedElement {
  /** Invocations of this element's enqueues that may have succeeded. `acknowledgedAt` is the first ok line. */
  readonly put: Op[];
  acknowledgedAt: number | null;
  /** Completions of the dequeues that returned this element. */
  readonly taken: Op[];
  /** True if an indeterminate dequeue was about to take this element. */
  isClaimed: boolean;
}

interface QueueTally {
  readonly elements: Map<string, QueuedElement>;
  /** The number of indeterminate dequeues that could have taken any element. */
  takers: number;
  /** The invocation index of the last dequeue that found the queue empty, or -1. */
  lastEmptyAt: number;
}

function tallyOf(operations: readonly Operation[]): QueueTally {
  const tally: QueueTally = { elements: new Map(), takers: 0, lastEmptyAt: -1 };
  for (const operation of operations) {
    if (operation.invoke.f === "enqueue") noteEnqueue(tally, operation);
    else if (operation.invoke.f === "dequeue") noteDequeue(tally, operation);
    else if (operation.invoke.f === "read-log") noteLog(tally, operation);
  }
  return tally;
}

function noteEnqueue(tally: QueueTally, operation: Operation): void {
  const { invoke, completion } = operation;
  const outcome = outcomeOf(operation);
  if (outcome === "fail") return;
  const element = elementOf(tally, invoke.value);
  element.put.push(invoke);
  if (outcome === "ok") element.acknowledgedAt ??= completion?.index ?? null;
}

function noteDequeue(tally: QueueTally, operation: Operation): void {
  const { invoke, completion } = operation;
  const outcome = outcomeOf(operation);
  const { observed = null } = completion ?? {};
  if (outcome === "info") {
    if (observed === null) tally.takers++;
    else elementOf(tally, observed).isClaimed = true;
  } else if (outcome === "ok" && completion !== null && completion.value !== null) {
    elementOf(tally, completion.value).taken.push(completion);
  } else if (outcome === "ok" || [completion?.error].flat()[0] === "empty") {
    tally.lastEmptyAt = invoke.index;
  }
}

/** A log still has the dequeued elements, so no indeterminate dequeue explains a missing one. */
function noteLog(tally: QueueTally, { invoke, completion }: Operation): void {
  if (completion?.type !== "ok" || !Array.isArray(completion.value)) return;
  for (const value of completion.value) elementOf(tally, value).taken[0] ??= completion;
  tally.takers = 0;
  tally.lastEmptyAt = invoke.index;
}

function elementOf({ elements }: QueueTally, value: Json): QueuedElement {
  const name = canonicalJson(value);
  const known = elements.get(name);
  if (known) return known;
  const made = { put: [], acknowledgedAt: null, taken: [], isClaimed: false };
  elements.set(name, made);
  return made;
}

/** An unacknowledged element counts as enqueued only if it was dequeued. */
function wasEnqueued({ put, acknowledgedAt, taken }: QueuedElement): boolean {
  return put.length > 0 && (acknowledgedAt !== null || taken.length > 0);
}

function putLine({ put }: QueuedElement): number {
  return put[0]?.index ?? 0;
}

function putUs({ put }: QueuedElement): number {
  return microseconds(put[0]?.time ?? 0);
}

/** The lost elements. Each indeterminate dequeue can account for one missing element. */
function missedOf(items: readonly QueuedElement[], tally: QueueTally): readonly QueuedElement[] {
  const passedAt = items.reduce(
    (last, item) => (item.taken.length > 0 ? Math.max(last, putLine(item)) : last),
    tally.lastEmptyAt,
  );
  const missed = items.filter(
    ({ acknowledgedAt, taken, isClaimed }) =>
      taken.length === 0 && !isClaimed && acknowledgedAt !== null && acknowledgedAt < passedAt,
  );
  return missed.length > tally.takers ? missed : [];
}

function linesOf(items: readonly QueuedElement[]): BoundsChart["bounds"] {
  const ins = items.map((item) => ({ atUs: putUs(item), out: 0, in: 1 }));
  const outs = items.flatMap(({ taken: [first] }) =>
    first ? [{ atUs: microseconds(first.time), out: 1, in: 0 }] : [],
  );
  const steps = [...ins, ...outs].sort((left, right) => left.atUs - right.atUs);
  const counts = { out: 0, in: 0 };
  return [
    [0, 0, 0],
    ...steps.map((step): readonly [number, number, number] => {
      counts.out += step.out;
      counts.in += step.in;
      return [step.atUs, counts.out, counts.in];
    }),
  ];
}
