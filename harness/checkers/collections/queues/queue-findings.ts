import { canonicalJson } from "../../../core/json.ts";
import type { DraftFinding } from "../../../core/render.ts";
import { joinText, opRef, opRefs, type Text, text } from "../../../core/text.ts";
import type { Missing, Shortage } from "./missing-elements.ts";
import type { Dequeue, EndedDequeue, QueuedElement, QueueHistory } from "./queue-history.ts";

/** What is wrong with elements of a queue, whatever their order. */
export type ElementAnomaly = "thin-air-read" | "aborted-read" | "duplicated-element" | "lost-write";

type QueueFinding = DraftFinding & { readonly anomaly: ElementAnomaly };

/** At most so many elements are named in one finding. */
const MOST_NAMED = 10;

/** An element that came out although nobody was putting it in by then, or more often than it was put in. */
export function unexpectedElement(
  queue: QueueHistory,
  element: QueuedElement,
): QueueFinding | null {
  const { enqueues } = element;
  const dequeues = element.dequeues.toSorted((a, b) => a.end.line - b.end.line);
  const at = dequeues.findIndex(
    ({ end }, before) => !((enqueues[before]?.call.line ?? Number.POSITIVE_INFINITY) < end.line),
  );
  const dequeue = dequeues[at];
  if (dequeue === undefined) return null;
  return at === 0
    ? fromNowhere(queue, element, dequeue)
    : cameAgain(queue, element, dequeues.slice(0, at + 1));
}

function fromNowhere(
  queue: QueueHistory,
  { element, enqueues, failed }: QueuedElement,
  dequeue: EndedDequeue,
): QueueFinding {
  const took = text`${named(dequeue)} took element ${canonicalJson(element)},`;
  if (failed !== null && failed[0] < dequeue.end.line)
    return finding(
      queue,
      "aborted-read",
      [...failed, ...linesOf(dequeue)],
      [took, text`but its enqueue (${opRef(failed[0])}) failed: it certainly did not happen`],
    );
  const [later] = enqueues;
  return finding(
    queue,
    "thin-air-read",
    [...linesOf(dequeue), ...(later === undefined ? [] : [later.call.line])],
    [
      took,
      later === undefined
        ? "which nobody enqueued"
        : text`which was enqueued only later (${opRef(later.call.line)})`,
    ],
  );
}

/** @param dequeues in the order of their ends; by the last one, the element was put in less often than it came out. */
function cameAgain(
  queue: QueueHistory,
  { element, enqueues }: QueuedElement,
  dequeues: readonly EndedDequeue[],
): QueueFinding {
  const last = dequeues.at(-1) as EndedDequeue;
  const before = enqueues.filter(({ call }) => call.line < last.end.line);
  const puts = opRefs(before.map(({ call }) => call.line));
  const often = before.length === 1 ? "once" : `${before.length} times`;
  return finding(
    queue,
    "duplicated-element",
    [...before.map(({ call }) => call.line), ...dequeues.flatMap(linesOf)],
    [
      text`element ${canonicalJson(element)} was enqueued ${often} (${puts})`,
      ...dequeues.map((dequeue) => text`${named(dequeue)} took it`),
    ],
  );
}

/** Elements that were acknowledged, and that neither came out nor are in the queue. */
export function lostElements(queue: QueueHistory, shortage: Shortage): readonly QueueFinding[] {
  const { missing, takers, drained, lostCount } = shortage;
  if (drained === null || lostCount === 0) return [];
  if (takers.length > 0) return [moreThanTaken(queue, shortage, drained)];
  return missing.map((one) =>
    finding(
      queue,
      "lost-write",
      [...linesOfPut(one), ...linesOf(drained)],
      [acknowledgedText(one), "no dequeue took it, or can have taken it", foundNothing(drained)],
    ),
  );
}

function moreThanTaken(
  queue: QueueHistory,
  { missing, takers }: Shortage,
  drained: EndedDequeue,
): QueueFinding {
  const shown = missing.slice(0, MOST_NAMED);
  const more = missing.length - shown.length;
  const lines = takers.map(({ call }) => call.line);
  return finding(
    queue,
    "lost-write",
    [...shown.flatMap(linesOfPut), ...lines, ...linesOf(drained)],
    [
      ...shown.map(acknowledgedText),
      ...(more > 0 ? [`so were ${more} more`] : []),
      text`no dequeue returned any of these ${missing.length}, and at most ${takers.length} went to dequeues that never returned (${opRefs(lines.slice(0, MOST_NAMED))})`,
      foundNothing(drained),
    ],
  );
}

function acknowledgedText({ element, enqueue }: Missing): Text {
  const { acknowledged, call } = enqueue;
  return text`the enqueue of element ${canonicalJson(element.element)} (${opRef(call.line)}) was acknowledged (${opRef((acknowledged ?? call).line)})`;
}

function foundNothing(drained: EndedDequeue): Text {
  return drained.f === "drain"
    ? text`after the last enqueue had ended, ${named(drained)} left nothing in the queue`
    : text`after everything had settled, ${named(drained)} found the queue empty`;
}

function finding(
  { key }: QueueHistory,
  anomaly: ElementAnomaly,
  lines: readonly number[],
  steps: readonly Text[],
): QueueFinding {
  const ops = [...new Set(lines)].sort((a, b) => a - b);
  return { anomaly, message: joinText(steps, "\n"), ops, ...(key !== undefined && { key }) };
}

function named({ call, f, process, node }: Dequeue): Text {
  return text`the ${f} at ${opRef(call.line)} (process ${process}${node === undefined ? "" : ` at ${node}`})`;
}

function linesOf({ call, end }: Dequeue): readonly number[] {
  return end === null ? [call.line] : [call.line, end.line];
}

function linesOfPut({ enqueue: { call, acknowledged } }: Missing): readonly number[] {
  return acknowledged === null ? [call.line] : [call.line, acknowledged.line];
}
