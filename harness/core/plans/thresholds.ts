import { z } from "zod";

/** Performance limits that a run can be required to meet. */
export const THRESHOLD_NAMES = [
  "longest-outage",
  "recovery",
  "latency-p50",
  "latency-p95",
  "latency-p99",
  "latency-max",
] as const;
export type ThresholdName = (typeof THRESHOLD_NAMES)[number];

/** In milliseconds. A missing entry means no limit. */
export const thresholdsSchema = z
  .partialRecord(z.enum(THRESHOLD_NAMES), z.number().positive())
  .readonly();
export type Thresholds = z.infer<typeof thresholdsSchema>;

const MS_BY_UNIT = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Parses `50ms`, `2s` or `1.5m` to milliseconds. Null if the text is invalid. */
export function durationMs(text: string): number | null {
  const [, number, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? [];
  if (number === undefined) return null;
  const ms = Number(number) * MS_BY_UNIT[unit as keyof typeof MS_BY_UNIT];
  return ms > 0 ? ms : null;
}
