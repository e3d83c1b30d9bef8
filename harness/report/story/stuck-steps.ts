// Where each node that did not recover last worked, and what it logged then.

import { earlyFailureNs } from "../../core/faults/early-hang.ts";
import { causeIn, isErrorLine, startsCrash } from "../../core/history/crash-cause.ts";
import type { Operation } from "../../core/history/history.ts";
import { templateOf } from "../../core/history/log-lines.ts";
import { logRecordOf, messageIn } from "../../core/history/log-record.ts";
import { operationType } from "../../core/history/operation-types.ts";
import { wasServed } from "../../core/history/served.ts";
import type { NodeId, TimeNs } from "../../core/ids.ts";
import type { RunData, TimedLogLine } from "../run-data.ts";
import { callText, nodeOf, resultText } from "../text/operations.ts";
import { stepAt } from "./history-steps.ts";
import { NO_CODE, type Step } from "./step.ts";

export const FIRST_ERROR = "first error: ";
const VALUE_CHARS = 60;
/** The fields after the message of a structured log line. */
const FIELDS = / [\w-]+=.*/;
/** A node can answer a few more requests after the error that breaks it. */
const MARGIN_NS = 1e9;

interface LastWork {
  /** When the node last worked. Null if that is unknown. */
  readonly goodNs: TimeNs | null;
  readonly steps: readonly Step[];
}

/**
 * The node's last success, its first failed request, and its first error line.
 * @param untilNs when the node was found to be broken.
 */
export function lastWorkOf(data: RunData, node: NodeId, untilNs: TimeNs): LastWork {
  const own = data.history.operations.filter(
    (it) => nodeOf(it) === node && it.invoke.time <= untilNs,
  );
  const success = lastSuccessIn(own);
  const successNs = success?.completion?.time;
  const error = firstErrorOf(data, node, successNs ?? 0, untilNs);
  const failure = own.find((it) => it.invoke.time > (successNs ?? -1) && hasFailed(it));
  // Types that the node still serves say nothing about when the others stopped.
  const stopped = own.filter((it) => hasFailed(it) || it.invoke.time < (successNs ?? 0));
  const when = earlyFailureNs(data.history, stopped) === null ? "" : ", before any fault";
  const text = success
    ? `last success${when}: ${textOf(success)}`
    : "served no request in this run";
  const remarks = failure ? [{ text: `then ${textOf(failure)}`, ...NO_CODE }] : [];
  const step = { ...stepAt(successNs ?? 0, node, text, "program"), remarks };
  return {
    goodNs: successNs ?? error?.time ?? null,
    steps: [
      // A node without clients has nothing to succeed at.
      ...(own.length > 0 ? [step] : []),
      ...(error
        ? [stepAt(error.time, node, `${FIRST_ERROR}${errorText(data, error)}`, "program")]
        : []),
    ],
  };
}

/** The nodes of a stuck cluster all time out alike, so only the first of them shows its error and its failed request. */
export function withoutRepeats(steps: readonly Step[]): readonly Step[] {
  const isError = ({ text }: Step): boolean => text.startsWith(FIRST_ERROR);
  const kindOf = (step: Step) =>
    isError(step)
      ? templateOf(step.text.replace(FIELDS, ""))
      : step.remarks[0]?.text.split(" → ").at(-1);
  const inOrder = steps.toSorted((a, b) => a.atUs - b.atUs);
  return inOrder.flatMap((step): Step | [] => {
    const [first, ...others] = inOrder.filter((it) => kindOf(it) === kindOf(step));
    if (others.length === 0) return step;
    if (step !== first) return isError(step) ? [] : { ...step, remarks: [] };
    const also = `also on ${others
      .map(({ who }) => who)
      .sort()
      .join(", ")}`;
    const remarks = isError(step)
      ? [{ text: also, ...NO_CODE }]
      : step.remarks.map((it) => ({ ...it, text: `${it.text} (${also})` }));
    return { ...step, remarks };
  });
}

/** A node that fails every write may go on serving reads, so only the types that stopped working count. */
function lastSuccessIn(operations: readonly Operation[]): Operation | undefined {
  const latest = new Map<string, Operation>();
  for (const it of operations) if (it.completion) latest.set(operationType(it.invoke), it);
  const successes = operations.filter(({ completion }) => completion?.type === "ok");
  const stopped = successes.findLast(({ invoke }) => {
    const last = latest.get(operationType(invoke));
    return last !== undefined && hasFailed(last);
  });
  return stopped ?? successes.at(-1);
}

function hasFailed({ completion }: Operation): boolean {
  return !completion || !wasServed(completion);
}

function textOf(operation: Operation): string {
  return `${callText(operation.invoke, VALUE_CHARS)} → ${resultText(operation, VALUE_CHARS)}`;
}

/** An error that the node also logged while it worked says less than a new one, and a warning says the least. */
function firstErrorOf({ logLines = [] }: RunData, node: NodeId, goodNs: TimeNs, untilNs: TimeNs) {
  const own = logLines.filter((it) => it.node === node && it.time <= untilNs + MARGIN_NS);
  const kindOf = (text: string): string => templateOf(messageIn(text));
  const isEarly = ({ time }: { time: TimeNs }): boolean => time < goodNs - MARGIN_NS;
  const errors = own.filter(({ text }) => isErrorLine(text));
  const usual = new Set(errors.filter(isEarly).map(({ text }) => kindOf(text)));
  const late = errors.filter((it) => !isEarly(it));
  return (
    late.find(({ text }) => !usual.has(kindOf(text))) ??
    late[0] ??
    own.find(({ text, time }) => time >= goodNs && logRecordOf(text).level === "WARN")
  );
}

/** The message of a crash can be on the next line. */
function errorText({ logLines = [] }: RunData, error: TimedLogLine): string {
  const next = logLines.slice(logLines.indexOf(error) + 1).find(({ node }) => node === error.node);
  const cause = startsCrash(error.text) ? causeIn([error.text, next?.text ?? ""]) : null;
  return cause ?? messageIn(error.text);
}
