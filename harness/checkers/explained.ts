import type { Anomalies, Checker } from "../core/verdicts/checker.ts";
import type { CheckerResult } from "../core/verdicts/verdict.ts";

/** Adds the meaning of its anomaly to each finding of a result. */
export function explained({ anomalies = {} }: Checker, result: CheckerResult): CheckerResult {
  if (result.findings === undefined) return result;
  const findings = result.findings.map((finding) => {
    const meaning = finding.meaning ?? anomalies[finding.anomaly] ?? COMMON[finding.anomaly];
    return meaning === undefined ? finding : { ...finding, meaning };
  });
  return { ...result, findings };
}

/** Anomalies that many checkers report. */
const COMMON: Anomalies = {
  "stale-read": "A read returned a version that had been overwritten before the read was invoked.",
  "future-read": "A read returned a value that was written only after the read had completed.",
  "thin-air-read": "A read returned a value that no client tried to write.",
  "aborted-read": "A read returned a value that was written by a failed operation.",
  "lost-write": "An acknowledged write is missing, and no surviving write can have overwritten it.",
  "repeated-write": "An operation took effect more than once.",
  divergence: "After the system had settled, clients still read different versions of one key.",
  "duplicated-element": "An element that was added once appears more than once.",
  "reordered-elements":
    "An element was dequeued while an element that was enqueued earlier had not been dequeued.",
  "false-empty":
    "A dequeue found the queue empty, although it held an element throughout the operation.",
  "wrong-total": "The total does not match the sum of the operations.",
};
