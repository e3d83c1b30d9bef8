import { displayFaultName } from "../../core/faults/fault-types.ts";
import { ADMINISTRATIVE_FAULTS, faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { environmentErrorIn } from "../../core/history/log-signatures.ts";
import { type HarnessNote, harnessNotes, notedLines } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";

export interface LogsOptions {
  /** The faults that the system does not claim to tolerate. Default: none. */
  readonly beyondClaim?: readonly string[] | undefined;
}

type LogNote = Extract<HarnessNote, { note: "log" }>;

/**
 * The faults that give a node no reason to crash. Every other fault, including a custom one, may damage the node's data
 * or take away its resources, and stopping is then the right response.
 */
const HARMLESS: readonly string[] = [
  ...["partition", "packet", "clog", "bandwidth", "reset"],
  ...["kill", "pause", "freeze", "cpu", "power-loss", "crash-point", "upgrade"],
  ...ADMINISTRATIVE_FAULTS,
];

/**
 * Reports the panics, failed assertions and matches of the user's patterns that the run found in node logs. A crash is
 * only listed as explained if it names an error of the environment, or follows a fault that can cause it.
 */
export function logs({ beyondClaim = [] }: LogsOptions = {}): Checker {
  return {
    name: "logs",
    anomalies: {
      panic: "A node logged a panic or a crash that no fault explains.",
      "failed-assertion": "A node logged a failed assertion that no fault explains.",
      "log-pattern": "A node logged a line that matches one of your failOnLog patterns.",
    },
    async check(history) {
      const matches = notedLines(history).flatMap(({ note, op }) =>
        note.note === "log" ? [{ note, op, cause: causeOf(note, op, history, beyondClaim) }] : [],
      );
      const findings = matches.flatMap(({ cause, note, op }) => (cause ? [] : findingOf(note, op)));
      const explained = matches.flatMap(({ cause, note: { line, node } }) =>
        cause ? [{ node, line, cause }] : [],
      );
      const details = { matched: findings.length, ...(explained.length > 0 && { explained }) };
      const notTested = gapsIn(history);
      const listed = notTested.length > 0 && { notTested };
      const reason = findings[0]?.message.split("\n")[0];
      if (reason === undefined) return { valid: true, ...listed, details };
      return { valid: false, reason, findings, ...listed, details };
    },
  };
}

/** Whether the checker has anything to say about this history. */
export function hasLogResults(history: History): boolean {
  return harnessNotes(history).some(
    (it) => it.note === "log" || (it.note === "finished" && it.logs !== undefined),
  );
}

/** What explains a crash, or null. The user's own patterns always count. */
function causeOf(
  { anomaly, following, isLate, line, node }: LogNote,
  { index }: Op,
  history: History,
  beyondClaim: readonly string[],
): string | null {
  if (anomaly === "log-pattern") return null;
  const error = environmentErrorIn([line, ...following].join("\n"));
  if (error !== null) return error;
  const records = faultRecords(history).filter(({ record }) => record.outcome !== "skipped");
  const cause = records.find(({ op, record: { fault, nodes, outcome, phase } }, at) => {
    if (phase !== "start" || invokedIndex(op, history) > index) return false;
    if (beyondClaim.includes(fault)) return true;
    // The record of a failed injection does not name the nodes that it may have affected.
    if (HARMLESS.includes(fault) || (outcome === "installed" && !nodes.includes(node)))
      return false;
    if (fault !== "terminate" || isLate) return true;
    // Only a crash during the shutdown itself is explained.
    const stop = records.slice(at + 1).find(({ record }) => record.fault === fault);
    return stop === undefined || invokedIndex(stop.op, history) > index;
  });
  return cause ? `the fault '${displayFaultName(cause.record.fault)}'` : null;
}

/** A fault takes effect between its invocation and its record. */
export function invokedIndex(completion: Op, { nemesisOps }: History): number {
  const { f, index } = completion;
  return nemesisOps.findLast((op) => op.f === f && op.index < index)?.index ?? index;
}

function findingOf({ anomaly, following, line, node, pattern }: LogNote, { index }: Op): Finding {
  const what = {
    panic: "a panic",
    "failed-assertion": "a failed assertion",
    "log-pattern": `a line that matches ${pattern}`,
  }[anomaly];
  const message = [`Node ${node} logged ${what}: ${line}`, ...following].join("\n");
  return { anomaly, group: pattern ?? withoutValues(line), message, ops: [index] };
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
