import { startProblems } from "../../core/faults/evidence.ts";
import { faultRecords, faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { hasCrashed, notedLines } from "../../core/history/notes.ts";
import type { NodeId } from "../../core/ids.ts";
import { spanText } from "../../core/time/span-text.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { usualError } from "./usual-error.ts";

const ERROR_LINE = /^\s*(?:Uncaught )?\w*Error\b.*/m;

/** The result of a simulated run that waited in vain for the system to recover. Null for any other run. */
export function neverRecovered(history: History): Omit<CheckerResult, "details"> | null {
  const { note, op } = notedLines(history).find((it) => it.note.note === "unrecovered") ?? {};
  if (note?.note !== "unrecovered" || op === undefined) return null;
  // A crash loop is the cause, and has a finding of its own.
  if (hasCrashed(history)) return null;
  const { hasStopped, isLongEnough, nodes, requests, waitedMs } = note;
  const hadFaults = faultWindows(history).length > 0;
  // Without a fault, a request that fails while others succeed may be failing by design.
  if (!hadFaults && !hasStopped) return null;
  const [node] = nodes;
  const attempts = history.operations.filter(({ invoke }) =>
    requests.some(({ index }) => index === invoke.index),
  );
  const names = requests.map((it) => `'${it.type}'${it.node ? ` on ${it.node}` : ""}`).sort();
  const waited = `${spanText(waitedMs)} ${hadFaults ? "after the faults ended" : "without a fault"}`;
  const error = node === undefined ? usualError(attempts) : startErrorOf(node, history);
  const message =
    node === undefined
      ? `The system never recovered: no ${names.join(" or ")} operation succeeded in ${waited}.${error}`
      : `Node ${node} did not start again in ${waited}: ${error}`;
  const sentence = message.replace(/\.?$/, ".");
  if (!isLongEnough) {
    const hint = "The programs are too busy to simulate a longer wait. Set recoveryTimeout.";
    return { valid: "unknown", reason: `${sentence} ${hint}` };
  }
  const heal = faultRecords(history).findLast(({ record }) => record.phase === "stop")?.op ?? op;
  const ops = [heal.index, ...(node ? [] : requests.map(({ index }) => index))];
  const group = node
    ? withoutValues(error)
    : [...new Set(requests.map(({ type }) => type))].sort().join(", ");
  const finding = { anomaly: node ? "no-restart" : "no-recovery", group, message, ops };
  const hint =
    "If the system needs longer, set recoveryTimeout. If it needs an operator, set needsOperator.";
  return { valid: false, reason: `${sentence} ${hint}`, findings: [finding] };
}

/** How the node's latest start failed, with the error in its output, or else the last line. */
function startErrorOf(node: NodeId, history: History): string {
  const problem =
    startProblems(history).findLast((it) => it.node === node)?.problem ?? "it is down";
  const [how = "", ...output] = problem.replace(`${node} did not start: `, "").split("\n");
  return `${how} ${(problem.match(ERROR_LINE)?.[0] ?? output.at(-1) ?? "").trim()}`.trim();
}
