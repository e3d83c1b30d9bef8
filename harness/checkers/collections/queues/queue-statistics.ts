import { NS_PER_MS } from "../../../core/ids.ts";
import type { JsonObject } from "../../../core/values/json.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { quantiles } from "../../consistency/staleness/quantiles.ts";
import type { QueueSurvey } from "./missing-elements.ts";
import type { QueuedElement } from "./queue-history.ts";

/**
 * The statistics of Jepsen's `total-queue`, and each element's time from enqueue to dequeue.
 * @param unexpected findings about individual dequeued elements.
 * @param order findings about the order of elements, or null if it was not checked.
 */
export function queueFigures(
  surveys: readonly QueueSurvey[],
  unexpected: readonly Finding[],
  order: readonly Finding[] | null,
): JsonObject {
  const elements = surveys.flatMap(({ queue }) => queue.elements);
  const sum = (countOf: (element: QueuedElement) => number): number =>
    elements.reduce((total, element) => total + countOf(element), 0);
  const count = (name: string) =>
    [...unexpected, ...(order ?? [])].filter(({ anomaly }) => anomaly === name).length;
  return {
    queues: surveys.length,
    attempted: sum(({ enqueues, failed }) => Math.max(enqueues.length, failed === null ? 0 : 1)),
    acknowledged: sum(acknowledgedCount),
    dequeued: sum(({ dequeues }) => dequeues.length),
    recovered: sum(recoveredCount),
    lost: surveys.reduce((total, { shortage }) => total + shortage.lostCount, 0),
    missing: surveys.reduce((total, { shortage }) => total + shortage.missing.length, 0),
    unexpected: count("thin-air-read") + count("aborted-read"),
    duplicated: count("duplicated-element"),
    reordered: order && count("reordered-elements"),
    falseEmpty: order && count("false-empty"),
    drained: surveys.filter(({ shortage }) => shortage.drained !== null).length,
    waitedMs: quantiles(elements.flatMap(waitedMs)),
  };
}

function acknowledgedCount({ enqueues }: QueuedElement): number {
  return enqueues.filter(({ acknowledged }) => acknowledged !== null).length;
}

/** How often the element was dequeued although its enqueue was not acknowledged. */
function recoveredCount(element: QueuedElement): number {
  const { dequeues, enqueues } = element;
  return Math.max(0, Math.min(dequeues.length, enqueues.length) - acknowledgedCount(element));
}

function waitedMs({ enqueues, dequeues }: QueuedElement): readonly number[] {
  const [put, took] = [enqueues[0], dequeues[0]];
  return put && took ? [Math.max(0, took.end.ns - put.call.ns) / NS_PER_MS] : [];
}
