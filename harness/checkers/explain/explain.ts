import { faultBands } from "../../core/faults/fault-bands.ts";
import { hasHeapFor } from "../../core/heap.ts";
import { type History, OPERATION_HEAP_BYTES } from "../../core/history/history.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { withLostWrites } from "../findings.ts";
import { blameFor } from "./blame.ts";
import { lostAdds } from "./counters.ts";
import { lostAppends } from "./lost-appends.ts";
import { lostRegisterWrites } from "./lost-register-writes.ts";

/** Adds what only a complete run knows to a violation: the faults to blame, and how many writes the final reads lack. */
export function explainViolation(
  checker: string,
  result: CheckerResult,
  history: History,
  driver: string,
): CheckerResult {
  if (result.valid !== false || result.findings === undefined) return result;
  // The verdict and its counterexample matter more than this explanation, which reads all operations as objects.
  if (!hasHeapFor(history.columns.count * OPERATION_HEAP_BYTES)) return result;
  const bands = faultBands(history, driver);
  const findings = result.findings.map((finding) => {
    const blame = bands.length === 0 ? null : blameFor(finding, history, bands);
    return blame === null ? finding : { ...finding, blame };
  });
  const isAboutTransactions = findings.some(({ ops }) =>
    ops.some((index) => history.opWithIndex(index)?.f === "txn"),
  );
  const blamed = { ...result, findings };
  if (isAboutTransactions) return withLostWrites(blamed, lostAppends(history));
  if (checker === "linearizable") return withLostWrites(blamed, lostRegisterWrites(history));
  const hasLostAdds =
    checker === "counter" && findings.some(({ anomaly }) => anomaly === "lost-write");
  return hasLostAdds ? withLostWrites(blamed, lostAdds(history)) : blamed;
}
