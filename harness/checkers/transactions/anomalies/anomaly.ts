import type { Json } from "../../../core/values/json.ts";
import type { Text } from "../../../core/verdicts/text.ts";
import type { CycleName } from "../cycles/classify.ts";

/**
 * Non-cycle anomalies, with Elle's names. Faultline adds `garbage-read`, `missing-null`, `fractured-read` and
 * `wrong-shape`.
 */
export const PLAIN_ANOMALIES = [
  "wrong-shape",
  "garbage-read",
  "missing-null",
  "duplicate-elements",
  "incompatible-order",
  "G1a",
  "G1b",
  "internal",
  "future-read",
  "fractured-read",
  "dirty-update",
  "lost-update",
  "cyclic-versions",
] as const;
/** Non-cycle anomalies that need deletes or predicate reads. `predicate-read-miss` is Elle's name. */
export const ROW_ANOMALIES = [
  "predicate-read-miss",
  "predicate-mismatch",
  "missing-row",
  "duplicate-row",
  "phantom",
] as const;
export type PlainAnomalyName = (typeof PLAIN_ANOMALIES | typeof ROW_ANOMALIES)[number];
export type AnomalyName = PlainAnomalyName | CycleName;

/** An anomaly that can be detected without a dependency cycle. */
export interface PlainAnomaly {
  readonly name: PlainAnomalyName;
  /** The transactions involved, starting with the one that observed the anomaly. */
  readonly transactions: readonly number[];
  readonly key?: Json;
  /** Describes the anomaly. `name(t)` returns the label of a transaction, such as `T1`. */
  explain(name: (transaction: number) => string): Text;
}
