import { displayFaultName } from "../../core/faults/fault-types.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { haltsRun, harnessNotes, notedLines } from "../../core/history/notes.ts";
import { wasExecuted } from "../../core/history/served.ts";
import { NS_PER_S } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { plural } from "../../core/values/plural.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { unsupportedKinds } from "../health/unsupported.ts";
import { usualError } from "../health/usual-error.ts";

/** Everything that a run did not exercise: what its checkers noticed, and then what its plan left out. */
export function notTestedIn(
  plan: Plan,
  history: History,
  results: Readonly<Record<string, CheckerResult>>,
  limits: readonly NotTested[] = [],
): readonly NotTested[] {
  // A violated invariant ends the run at once, which explains every gap.
  if (harnessNotes(history).some(haltsRun)) return [];
  const noticed = Object.values(results).flatMap(({ notTested = [] }) => notTested);
  const hasFaults =
    plan.faults.length > 0 ||
    faultRecords(history).length > 0 ||
    noticed.some(({ fault }) => fault !== undefined);
  const all = [
    ...earlyStop(history, plan),
    // A limit may be the cause of the entries below, and a summary shows only the first few.
    ...programLimits(history),
    ...(hasFaults ? [] : [NO_FAULTS]),
    ...fewSuccesses(history, hasFaults),
    ...noticed,
    ...unfinishedFinalReads(history, plan),
    ...[...unsupportedKinds(history)].map(unsupported),
    ...plan.leftOutFaults.map(unavailable),
    ...limits,
    ...caughtRefusals(history),
  ];
  if (plan.schedule === null) return all;
  // A replay takes no flags that could close a gap, and a shrunk failure lacks only what it did not need.
  const hasFailed = Object.values(results).some(({ valid }) => valid === false);
  return all.flatMap((gap) => {
    if (gap.kind === "simulator-limit" || gap.kind === "fault-unavailable") return gap;
    const { hint: _, ...fact } = gap;
    return hasFailed || gap.kind === "no-failover" ? [] : fact;
  });
}

const NO_FAULTS: NotTested = { kind: "no-faults", message: "No faults were injected." };

/** With a smaller share of executed operations, the checkers see little of the system. */
const MIN_EXECUTED_SHARE = 0.2;
const MIN_OPERATIONS = 20;
const SAMPLED_ERRORS = 1_000;

function fewSuccesses(history: History, hasFaults: boolean): readonly NotTested[] {
  const { columns, lines } = history;
  const isExecuted = (row: number): boolean =>
    columns.outcome(row) !== "open" &&
    wasExecuted({ type: columns.outcome(row), error: lines.error(columns.completion(row)) });
  let executed = 0;
  for (let row = 0; row < columns.count; row++) executed += Number(isExecuted(row));
  if (columns.count < MIN_OPERATIONS || executed >= MIN_EXECUTED_SHARE * columns.count) return [];
  const step = Math.ceil(columns.count / SAMPLED_ERRORS);
  const error = usualError(history.operationsWhere((row) => row % step === 0 && !isExecuted(row)));
  const message = `The system served only ${executed} of ${columns.count} requests, so the checkers saw little of it.${error.replace(/[^.]$/, "$&.")}`;
  const hint = "Run with --faults none to see whether the faults are the cause.";
  return [{ kind: "few-successes", message, ...(hasFaults && { hint }) }];
}

function earlyStop(history: History, { timeLimitMs }: Plan): readonly NotTested[] {
  return notedLines(history).flatMap(({ note, op }) => {
    if (note.note !== "memory-short") return [];
    const message = `Memory ran short, so the run stopped after ${(op.time / NS_PER_S).toFixed(1)} of ${timeLimitMs / 1_000} s.`;
    return { kind: "time-limit", message, hint: note.hint };
  });
}

/** A client retries each final read until it succeeds, so a last attempt that failed means that the client gave up. */
function unfinishedFinalReads(history: History, { concurrency }: Plan): readonly NotTested[] {
  const start = finalPhaseIndex(history);
  const { columns, lines } = history;
  const last = new Map<number, number>();
  for (let row = 0; row < columns.count; row++) {
    const at = columns.invoke(row);
    if (history.indexAt(at) > start) last.set(Number(lines.process(at)) % concurrency, row);
  }
  const failed = [...last.values()]
    .map((row) => history.operationAt(row))
    .filter(({ completion }) => completion !== null && !wasExecuted(completion));
  if (failed.length === 0) return [];
  const message = `The final reads of ${failed.length} of ${plural(last.size, "client")} did not succeed.${usualError(failed)}`;
  return [{ kind: "final-reads", message }];
}

function caughtRefusals(history: History): readonly NotTested[] {
  return harnessNotes(history).flatMap((it) =>
    it.note === "incident" && it.kind === "refusal"
      ? { kind: "simulator-limit", message: it.message }
      : [],
  );
}

function programLimits(history: History): readonly NotTested[] {
  return harnessNotes(history)
    .flatMap((it) => (it.note === "finished" && it.limits) || [])
    .map((limit) => ({ kind: "simulator-limit", ...limit }));
}

function unsupported(f: string): NotTested {
  return { kind: "operation", message: `The system does not support '${f}' operations.` };
}

function unavailable({ fault, why }: Plan["leftOutFaults"][number]): NotTested {
  return {
    kind: "fault-unavailable",
    fault,
    message: `The fault '${displayFaultName(fault)}' was skipped: ${why}.`,
  };
}
