import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import type { Limits } from "./challenges.ts";

/** One metric of a run, with its exclusive upper bound. */
export interface Grade {
  readonly what: string;
  readonly value: number;
  readonly unit: string;
  /** Null if the metric is reported but not graded. */
  readonly limit: number | null;
  readonly isMet: boolean;
}

/** The metrics that a run is graded by. A metric that was not measured is omitted unless it has a limit. */
export function gradesOf(verdict: VerdictDocument, limits: Limits): readonly Grade[] {
  const { checkers, messages, ops } = verdict;
  const { invoked, ok } = ops.total;
  const sent = numberIn(messages, "betweenServers");
  const latency = checkers["set-full"]?.details?.stableLatencyMs;
  const { largestLatencyMs, medianLatencyMs, messagesPerOperation } = limits;
  return [
    grade("operations that succeeded", invoked === 0 ? null : (100 * ok) / invoked, "%"),
    grade(
      "messages between servers per operation",
      sent === null || invoked === 0 ? null : sent / invoked,
      "",
      messagesPerOperation,
    ),
    grade("broadcast latency, median", numberIn(latency, "median"), " ms", medianLatencyMs),
    grade("broadcast latency, p95", numberIn(latency, "p95"), " ms"),
    grade("broadcast latency, p99", numberIn(latency, "p99"), " ms"),
    grade("broadcast latency, maximum", numberIn(latency, "max"), " ms", largestLatencyMs),
  ].flat();
}

function grade(
  what: string,
  value: number | null,
  unit: string,
  limit: number | null = null,
): readonly Grade[] {
  if (value === null && limit === null) return [];
  const known = value ?? Number.NaN;
  return [{ what, value: known, unit, limit, isMet: limit === null || known < limit }];
}

function numberIn(object: unknown, name: string): number | null {
  if (typeof object !== "object" || object === null) return null;
  const value = (object as Readonly<Record<string, unknown>>)[name];
  return typeof value === "number" ? value : null;
}

/** Formats one line per metric, marking those that exceed their limit. */
export function gradeLines(grades: readonly Grade[]): readonly string[] {
  const width = Math.max(0, ...grades.map(({ what }) => what.length));
  return grades.map(({ isMet, limit, unit, value, what }) => {
    const mark = limit === null ? " " : isMet ? "✓" : "✗";
    const shown = Number.isNaN(value) ? "not measured" : `${Number(value.toPrecision(3))}${unit}`;
    const goal = limit === null ? "" : `  (must be below ${limit}${unit})`;
    return `  ${mark} ${what.padEnd(width)}  ${shown}${goal}`;
  });
}
