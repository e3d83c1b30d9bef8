import type { History, Operation } from "../../core/history/history.ts";
import { stallsIn } from "../../core/history/notes.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { type Stall, stallsBefore, stallText } from "../../core/history/stalls.ts";
import { countOf } from "../../core/text/numbers.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import { callText, resultText } from "../text/operations.ts";
import { stepAt } from "./history-steps.ts";
import { NO_CODE, type Step, WEIGHTS } from "./step.ts";

const MAX_STALLS = 2;
const MAX_OVERTAKING = 3;
const VALUE_CHARS = 40;

/** The stalls just before a failure, each with the requests that overtook it. Among many, they are only a guess. */
export function stallSteps(
  history: History,
  finding: ReportFinding,
  wrongNs: number,
): readonly Step[] {
  const all = stallsBefore(stallsIn(history) ?? [], wrongNs, finding.operations);
  const isGuess = all.length > MAX_STALLS;
  return all.slice(0, MAX_STALLS).map((stall) => {
    const remarks = isGuess
      ? [`in ${stall.function}; one of ${all.length} stalls, so it may not be the cause`]
      : [`in ${stall.function}`, ...overtakingLines(stall, history, finding)];
    return {
      ...stepAt(stall.atNs, stall.node, stallText(stall), "fault", WEIGHTS.fault),
      remarks: remarks.map((text) => ({ text, ...NO_CODE })),
    };
  });
}

/** Those of the counterexample matter most, and then the others on its keys. */
function overtakingLines(
  { atNs, lengthNs }: Stall,
  history: History,
  { operations }: ReportFinding,
) {
  const all = history.operations.filter(
    ({ completion, invoke }) =>
      invoke.time >= atNs && completion?.type === "ok" && completion.time <= atNs + lengthNs,
  );
  const weightOf = ({ invoke }: Operation): number =>
    4 * Number(operations.some((it) => it.invoke.index === invoke.index)) +
    2 * Number(operations.some((it) => it.invoke.key === invoke.key)) +
    Number(isWrite(invoke));
  const shown = all.toSorted((a, b) => weightOf(b) - weightOf(a)).slice(0, MAX_OVERTAKING);
  const lines = all
    .filter((it) => shown.includes(it))
    .map(
      (it) => `overtaken by ${callText(it.invoke, VALUE_CHARS)} → ${resultText(it, VALUE_CHARS)}`,
    );
  const rest = all.length - shown.length;
  return rest > 0 ? [...lines, `and by ${countOf(rest, "other request")}`] : lines;
}
