import { displayFaultName } from "../../core/faults/fault-types.ts";
import { causeIn } from "../../core/history/crash-cause.ts";
import type { History } from "../../core/history/history.ts";
import { type ReportKind, reportText } from "../../core/history/log-reports.ts";
import { crashIn, environmentErrorIn, symptomsIn } from "../../core/history/log-signatures.ts";
import { type HarnessNote, harnessNotes, notedLines } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { groupName, withoutValues } from "../../core/verdicts/failure-groups.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { type Doubt, type Finding, withDoubts } from "../../core/verdicts/verdict.ts";
import { faultBehind } from "./excused.ts";
import { groupOfCause } from "./exit-name.ts";

export interface LogsOptions {
  /** The faults that the system does not claim to tolerate. Default: none. */
  readonly beyondClaim?: readonly string[] | undefined;
}

type LogNote = Extract<HarnessNote, { note: "log" }>;

/** What may explain a crash. See `Explanation`. */
interface Cause {
  readonly text: string;
  readonly isCertain: boolean;
}

/** The Go runtime states the whole cause of these in one line. Other goroutines may log anything after it. */
const IS_COMPLETE = /^panic: runtime error: |^fatal error: concurrent map /;

/**
 * Reports the panics, failed assertions and matches of the user's patterns that the run found in node logs. A crash is
 * only listed as explained if it names an error of the environment, or if a fault declares that it can cause it.
 */
export function logs({ beyondClaim = [] }: LogsOptions = {}): Checker {
  return {
    name: "logs",
    anomalies: {
      panic: "A node logged a panic, a crash or a sanitizer's report that no fault explains.",
      "failed-assertion": "A node logged a failed assertion that no fault explains.",
      "log-pattern": "A node logged a line that matches one of your failOnLog patterns.",
    },
    async check(history) {
      const matches = notedLines(history).flatMap(({ note, op }) =>
        note.note === "log" ? [{ note, op, cause: causeOf(note, op, history, beyondClaim) }] : [],
      );
      const findings = matches.flatMap(({ cause, note, op }) => (cause ? [] : findingOf(note, op)));
      const explained = matches.flatMap(({ cause, note: { line, node } }) =>
        cause?.isCertain ? [{ node, line, cause: cause.text }] : [],
      );
      const doubts = matches.flatMap(({ cause, note, op }) =>
        cause?.isCertain === false ? doubtOf(note, op, cause) : [],
      );
      const details = { matched: findings.length, ...(explained.length > 0 && { explained }) };
      const notTested = gapsIn(history);
      const listed = notTested.length > 0 && { notTested };
      const reason = findings[0]?.message.split("\n")[0];
      if (reason === undefined) return withDoubts({ valid: true, ...listed, details }, doubts);
      return withDoubts({ valid: false, reason, findings, ...listed, details }, doubts);
    },
  };
}

/** Whether the checker has anything to say about this history. */
export function hasLogResults(history: History): boolean {
  return harnessNotes(history).some(
    (it) => it.note === "log" || (it.note === "finished" && it.logs !== undefined),
  );
}

/** What explains a crash, or null. The user's own patterns and data races always count. */
function causeOf(
  note: LogNote,
  op: Op,
  history: History,
  beyondClaim: readonly string[],
): Cause | null {
  const { anomaly, isLate = false, node, report } = note;
  if (anomaly === "log-pattern" || report?.kind === "data-race") return null;
  const text = statedCause(note);
  const error = environmentErrorIn(text);
  if (error !== null) return { text: error, isCertain: true };
  const found = faultBehind({ node, symptoms: symptomsIn(text), op, isLate }, history, beyondClaim);
  return (
    found && { text: `the fault '${displayFaultName(found.fault)}'`, isCertain: found.isCertain }
  );
}

/** The text that may say why the node failed. A name such as `MemorySanitizer` does not. */
function statedCause({ following, line, report }: LogNote): string {
  if (report) return report.title.replace(/^\w+Sanitizer: /, "");
  return [line, ...(IS_COMPLETE.test(line) ? [] : following)].join("\n");
}

function doubtOf(note: LogNote, op: Op, cause: Cause): Doubt {
  const finding = findingOf(note, op);
  const seen = finding.message.split("\n")[0]?.replace(/\.?$/, ".");
  const reason = `${seen} That followed ${cause.text}, which does not say whether it can crash a node. Set its option explainsCrashes.`;
  return { name: groupName("logs", finding), node: note.node, ops: finding.ops, reason };
}

const REPORTED: Readonly<Record<ReportKind, string>> = {
  "data-race": "a ",
  "undefined-behavior": "",
  sanitizer: "a report of ",
  "recovered-panic": "a recovered ",
};

function findingOf(
  { anomaly, following, line, node, pattern, report }: LogNote,
  { index }: Op,
): Finding {
  if (report) {
    const group = reportText({ ...report, title: groupOfCause(report.title) });
    const hint =
      report.kind === "undefined-behavior"
        ? `. To accept it, pass --known-failure '${group}', or 'undefined behavior' for all of UBSan's reports.`
        : "";
    const seen = `Node ${node} logged ${REPORTED[report.kind]}${reportText(report)}${hint}`;
    const oldName = crashIn(line) && { oldName: `logs/${anomaly}: ${groupOfCause(line)}` };
    return {
      anomaly,
      group,
      ...oldName,
      message: [seen, line, ...following].join("\n"),
      ops: [index],
    };
  }
  const what = {
    panic: "a panic",
    "failed-assertion": "a failed assertion",
    "log-pattern": `a line that matches ${pattern}`,
  }[anomaly];
  const message = [`Node ${node} logged ${what}: ${line}`, ...following].join("\n");
  const old = withoutValues(line);
  const group = pattern ?? groupOfCause(causeIn([line, ...following]) ?? line);
  const isRenamed = pattern === undefined && group !== old && /[a-z]{3}/i.test(old);
  const oldName = isRenamed && { oldName: `logs/${anomaly}: ${old}` };
  return { anomaly, group, ...oldName, message, ops: [index] };
}

function gapsIn(history: History): readonly NotTested[] {
  const read = harnessNotes(history).findLast((it) => it.note === "finished")?.logs;
  const kind = "logs";
  if (read?.lines === 0)
    return [{ kind, message: "No node logged anything, so no log pattern could match." }];
  if (read === undefined || read.skippedBytes === 0) return [];
  const message = `${Math.ceil(read.skippedBytes / 1_024)} KiB of logs were not checked, because the nodes logged too fast.`;
  return [{ kind, message, hint: "Lower the nodes' log level." }];
}
