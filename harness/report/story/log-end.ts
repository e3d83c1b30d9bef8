import { evidenceByNode } from "../../core/faults/evidence.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { isErrorLine, isStackFrame } from "../../core/history/crash-cause.ts";
import { crashReportOf } from "../../core/history/crash-report.ts";
import type { History } from "../../core/history/history.ts";
import { templateOf } from "../../core/history/log-lines.ts";
import { messageIn } from "../../core/history/log-record.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import type { RunData } from "../run-data.ts";
import { nodeOf } from "../text/operations.ts";
import { stepAt } from "./history-steps.ts";
import { isAboutTimeout, logSteps } from "./log-steps.ts";
import { NO_CODE, type Step } from "./step.ts";
import { FIRST_ERROR } from "./stuck-steps.ts";

const NS_PER_US = 1_000;
const MAX_ERRORS = 3;

/** The errors and last lines of the node that exited, or else did not restart, or else failed the last request, or else has a log. */
export function logEnd(
  { history, logLines = [], nodeLogs }: RunData,
  count: number,
  told: readonly Step[],
  blamed: string | undefined,
): readonly Step[] {
  const failed = history.operations.findLast(({ completion }) => completion?.type !== "ok");
  const unhealed = faultRecords(history).findLast(
    ({ record }) => record.phase === "stop" && record.outcome === "failed",
  );
  const node =
    blamed ??
    told.find(({ kind }) => kind === "crash")?.who ??
    harnessNotes(history).findLast((it) => it.note === "incident")?.node ??
    unhealed?.record.nodes[0];
  const logs = nodeLogs.filter(
    (it) => it.tail.trim() !== "" && it.name !== "stacks.txt" && it.node === (node ?? it.node),
  );
  const log = logs.find((it) => failed && it.node === nodeOf(failed)) ?? logs[0];
  if (log === undefined) return [];
  const crash = crashOf(history, log.node).slice(0, count);
  if (crash.length > 0) {
    const title = `the crash in nodes/${log.node}/${log.name} starts with:`;
    const remarks = crash.map((it) => ({ text: messageIn(it), ...NO_CODE }));
    return [{ ...stepAt(history.endNs, log.node, title, "program"), remarks }];
  }
  const lines = log.tail.split("\n").filter((line) => !isStackFrame(line));
  const last = lines.slice(-count).map(messageIn);
  const templates = last.map(templateOf);
  const remarks = last
    .filter((text, at) => templates.lastIndexOf(templateOf(text)) === at)
    .filter((text, at, all) => !isAboutTimeout(text) || at === all.findLastIndex(isAboutTimeout))
    .map((text) => ({ text, ...NO_CODE }));
  // A node that stops serving can go on logging, which pushes the cause out of the last lines.
  const hasError = told.some(({ text, who }) => who === log.node && text.startsWith(FIRST_ERROR));
  const errors = (hasError ? [] : logLines).filter(
    (it) =>
      it.node === log.node &&
      isErrorLine(it.text) &&
      !templates.includes(templateOf(messageIn(it.text))),
  );
  const title = `nodes/${log.node}/${log.name} ends with:`;
  return [
    ...logSteps(errors, [(told[0]?.atUs ?? 0) * NS_PER_US, history.endNs], MAX_ERRORS),
    { ...stepAt(history.endNs, log.node, title, "program"), remarks },
  ];
}

/** The report of the node's unexplained exit, or else of the failed start that left it down. Empty if it printed none. */
function crashOf(history: History, node: string): readonly string[] {
  const [exit] = harnessNotes(history).flatMap((it) =>
    it.note === "incident" && it.kind === "exited" && it.node === node && !it.cause
      ? it.message
      : [],
  );
  const latest = faultRecords(history)
    .flatMap(({ record }) => evidenceByNode(record))
    .findLast((it) => it.node === node);
  return crashReportOf(exit ?? latest?.error ?? "");
}
