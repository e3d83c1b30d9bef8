import { z } from "zod";
import { amountIn } from "../values/units.ts";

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

/** Parses `50ms`, `2s` or `1.5m` to milliseconds. Null if the text is invalid. */
export function durationMs(text: string): number | null {
  return amountIn("milliseconds", text) || null;
}
