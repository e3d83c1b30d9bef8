import { canonicalJson } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import type { DraftFinding } from "../../../core/verdicts/render.ts";
import { opRef, opRefs, type Text, text } from "../../../core/verdicts/text.ts";
import { clientText, finding } from "../finding.ts";
import type { Missing, Shortage } from "./missing-elements.ts";
import type { Dequeue, EndedDequeue, QueuedElement, QueueHistory } from "./queue-history.ts";

/** Anomalies that do not depend on the order of elements. */
export type ElementAnomaly = "thin-air-read" | "aborted-read" | "duplicated-element" | "lost-write";

type QueueFinding = DraftFinding & { readonly anomaly: ElementAnomaly };

/** The maximum number of elements that one finding lists. */
const MAX_LISTED = 10;

/** An element that was dequeued before any enqueue of it, or more often than it was enqueued. */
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
    ? neverEnqueued(queue, element, dequeue)
    : duplicated(queue, element, dequeues.slice(0, at + 1));
}

function neverEnqueued(
  queue: QueueHistory,
  { element, enqueues, failed }: QueuedElement,
  dequeue: EndedDequeue,
): QueueFinding {
  const took = text`${named(dequeue)} returned element ${canonicalJson(element)},`;
  if (failed !== null && failed[0] < dequeue.end.line)
    return finding(
      queue,
      "aborted-read",
      [...failed, ...linesOf(dequeue)],
      [took, text`but its enqueue (${opRef(failed[0])}) definitely failed`],
    );
  const [later] = enqueues;
  return finding(
    queue,
    "thin-air-read",
    [...linesOf(dequeue), ...(later === undefined ? [] : [later.call.line])],
    [
      took,
      later === undefined
        ? "which no client enqueued"
        : text`which was enqueued only later (${opRef(later.call.line)})`,
    ],
  );
}

/** @param dequeues in completion order. The last one exceeds the number of enqueues. */
function duplicated(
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
      ...dequeues.map((dequeue) => text`${named(dequeue)} returned it`),
    ],
  );
}

/** Acknowledged elements that were never dequeued and are no longer in the queue. */
export function lostElements(queue: QueueHistory, shortage: Shortage): readonly QueueFinding[] {
  const { missing, takers, drained, lostCount } = shortage;
  if (drained === null || lostCount === 0) return [];
  if (takers.length > 0) return [moreThanTaken(queue, shortage, drained)];
  return missing.map((one) =>
    finding(
      queue,
      "lost-write",
      [...linesOfPut(one), ...linesOf(drained)],
      [
        acknowledgedText(one),
        "no dequeue returned it, and no indeterminate dequeue can have removed it",
        foundNothing(drained),
      ],
    ),
  );
}

function moreThanTaken(
  queue: QueueHistory,
  { missing, takers }: Shortage,
  drained: EndedDequeue,
): QueueFinding {
  const shown = missing.slice(0, MAX_LISTED);
  const more = missing.length - shown.length;
  const lines = takers.map(({ call }) => call.line);
  return finding(
    queue,
    "lost-write",
    [...shown.flatMap(linesOfPut), ...lines, ...linesOf(drained)],
    [
      ...shown.map(acknowledgedText),
      ...(more > 0
        ? [`${plural(more, "more enqueue was", "more enqueues were")} acknowledged`]
        : []),
      text`no dequeue returned any of these ${missing.length} elements, and indeterminate dequeues (${opRefs(lines.slice(0, MAX_LISTED))}) can have removed at most ${takers.length}`,
      foundNothing(drained),
    ],
  );
}

function acknowledgedText({ element, enqueue }: Missing): Text {
  const { acknowledged, call } = enqueue;
  return text`the enqueue of element ${canonicalJson(element.element)} (${opRef(call.line)}) was acknowledged (${opRef((acknowledged ?? call).line)})`;
}

function foundNothing(drained: EndedDequeue): Text {
  if (drained.f === "read-log")
    return text`after the last enqueue had completed, ${named(drained)} did not find it in the log`;
  return drained.f === "drain"
    ? text`after the last enqueue had completed, ${named(drained)} emptied the queue`
    : text`after the settling period, ${named(drained)} found the queue empty`;
}

function named({ call, f, process, node }: Dequeue): Text {
  return text`the ${f} at ${opRef(call.line)} (${clientText(process, node)})`;
}

function linesOf({ call, end }: Dequeue): readonly number[] {
  return end === null ? [call.line] : [call.line, end.line];
}

function linesOfPut({ enqueue: { call, acknowledged } }: Missing): readonly number[] {
  return acknowledged === null ? [call.line] : [call.line, acknowledged.line];
}
