import { positionText } from "../../core/history/op.ts";
import { countOf, momentText } from "../../core/text/numbers.ts";
import type { TransactionProof } from "../../core/verdicts/transaction-proof.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { callText, resultText, whereText } from "../text/operations.ts";
import type { Line } from "../text/terminal-line.ts";

/** Maximum number of entries, including the "more operations" line. */
const MAX_OPERATIONS = 4;
/** Limit for the invocation and for the result, so that an operation fits on two lines. */
const OPERATION_CHARS = 72;

/** For a longer explanation, only the first and last steps are shown. */
const MAX_STEPS = 3;

/** The operations of the first counterexample, labeled with their history lines, and its explanation. */
export function counterexampleLines(
  { verdict }: RunData,
  findings: readonly ReportFinding[],
): readonly Line[] {
  const finding = findings.find(({ valid }) => valid === false);
  if (!finding) return [];
  const { operations } = finding;
  const count = operations.length > MAX_OPERATIONS ? MAX_OPERATIONS - 1 : MAX_OPERATIONS;
  const shown = operations.slice(0, count).map((operation) => ({
    label: `${nameIn(finding, operation)}${positionText(operation.invoke)}`,
    text: `${whereText(operation)} ${callText(operation.invoke, OPERATION_CHARS)} → ${resultText(operation, OPERATION_CHARS)}  (${spanText(operation)})`,
    rows: 2,
  }));
  const omitted = operations.length - shown.length;
  const more = { label: "", text: `${countOf(omitted, "more operation")} in the report` };
  return [...shown, ...(omitted > 0 ? [more] : []), ...explanationLines(finding, verdict.reason)];
}

/** The name that the explanation uses for a transaction, followed by a space: `T1 `. */
function nameIn({ graph }: ReportFinding, { invoke }: ReportFinding["operations"][number]): string {
  const node = graph?.nodes.find(({ index }) => index === invoke.index);
  return node === undefined ? "" : `${node.name} `;
}

/** The steps of the explanation that the verdict's reason does not already include. */
function explanationLines(
  { graph, steps, faultContext, hasSuspects }: ReportFinding,
  reason: string,
): readonly Line[] {
  const explanation = graph?.edges.length ? edgeSteps(graph) : steps.map((step) => step.trim());
  const ends =
    explanation.length > MAX_STEPS
      ? [explanation[0], "(more in the report)", explanation.at(-1)]
      : explanation;
  const lines = ends
    .flatMap((step) => (step === undefined || reason.includes(step) ? [] : [step]))
    .map((text, i) => ({
      label: i === 0 ? "explanation" : "",
      text,
      rows: 3,
      spare: explanation.length > 2 && i > 0,
    }));
  if (faultContext === null) return lines;
  const label = hasSuspects ? "likely cause" : "fault timing";
  return [...lines, { label, text: faultContext, rows: 3, spare: !hasSuspects }];
}

/** Explains a transaction cycle with one step per edge, omitting the steps that introduce the transactions. */
function edgeSteps({ contradiction, edges }: TransactionProof): readonly string[] {
  return edges.map(({ from, reason, to }, at) => {
    const step = `${from} comes before ${to}: ${reason}.`;
    return at === edges.length - 1 ? `${step} ${contradiction}` : step;
  });
}

function spanText({ invoke, completion }: ReportFinding["operations"][number]): string {
  return `${momentText(invoke.time)} – ${completion ? momentText(completion.time) : "never"}`;
}
