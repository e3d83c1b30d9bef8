import { oneLine } from "../../core/text/visible.ts";
import { plainNameOf } from "../../core/verdicts/anomaly-names.ts";
import type { ReportFinding } from "./report-findings.ts";

/** An anomaly's common name, formal name and definition. */
export interface AnomalyLabel {
  /** The common name, such as `write skew`. */
  readonly name: string;
  /** The formal name, such as `G2-item`. Null if it is the same as the common name. */
  readonly code: string | null;
  /** A one-sentence definition. Null for a system-specific anomaly. */
  readonly meaning: string | null;
}

/** Names the anomaly of a finding. */
export function anomalyLabelOf(
  finding: Pick<ReportFinding, "anomaly" | "called" | "meaning">,
): AnomalyLabel {
  const { anomaly, called = plainNameOf(anomaly), meaning = null } = finding;
  const isSame = called === anomaly;
  // System-specific invariants keep the hyphenated names that they have in the system's source.
  const name = isSame && meaning !== null ? called.replaceAll("-", " ") : called;
  return { name: oneLine(name, 80), meaning, code: isSame ? null : oneLine(anomaly, 80) };
}

/** The anomaly of the first transaction counterexample. Null if there is none. */
export function transactionAnomalyIn(findings: readonly ReportFinding[]): AnomalyLabel | null {
  const first = findings.find(({ graph, valid }) => valid === false && graph !== undefined);
  return first === undefined ? null : anomalyLabelOf(first);
}

/** `write skew (G2-item)` */
export function anomalyLabelText({ code, name }: AnomalyLabel): string {
  return code === null ? name : `${name} (${code})`;
}
