import { verdictOn } from "../../harness/checkers/findings.ts";
import { faultRecords } from "../../harness/core/faults/faults.ts";
import type { History, Operation } from "../../harness/core/history/history.ts";
import { mockCalls } from "../../harness/core/history/mock-calls.ts";
import type { Op } from "../../harness/core/history/op.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import { type DraftFinding, renderFinding } from "../../harness/core/verdicts/render.ts";
import { joinText, opRef, opRefs, type Text, text } from "../../harness/core/verdicts/text.ts";

export const DELIVERIES = ["at-least-once", "exactly-once"] as const;
export type Delivery = (typeof DELIVERIES)[number];

/** The last operation of a run, which waits for the effects of all accepted tasks. */
export const SETTLE = "settle";

/** The result of {@link SETTLE}. */
export type Settlement = {
  /** What the client method listed. Absent if a mock saw the effects. */
  readonly effects?: readonly string[];
  readonly deadLetters: readonly string[];
  /** How long no task had finished when the wait ended. Null if the wait ended for another reason. */
  readonly gaveUpAfterMs: number | null;
};

/** What the history says about one task. */
interface Task {
  readonly id: string;
  readonly submission: Operation;
  /** The line of each effect: a call of the mock, or the list that has the id. */
  readonly effects: Op[];
  /** The faults of the mock that hit this task's calls. */
  readonly mockFaults: Fault[];
}

interface Fault {
  readonly op: Op;
  readonly description: string;
  /** Whether to name the fault only if there is no other. */
  readonly isUnlikely?: boolean;
}

/** The faults that cut a task off in the middle. */
const INTERRUPTING = [
  "kill",
  "terminate",
  "power-loss",
  "crash-point",
  "pause",
  "freeze",
  "partition",
  "reset",
];

const MOST_FAULTS_NAMED = 3;

/** Checks that every accepted task had its effect at `source`, that no refused task had, and with `exactly-once` that none had it twice. */
export function tasksChecker(source: string, delivery: Delivery): Checker {
  return {
    name: "tasks",
    anomalies: {
      "lost-task": "The application accepted a task, but the task never had its effect.",
      "duplicate-effect": "A task had its effect more than once.",
      "refused-task-effect": "The application refused a task, but the task had its effect.",
    },
    async check(history) {
      const settle = history.operations.findLast(({ invoke }) => invoke.f === SETTLE);
      const end = settle?.completion?.type === "ok" ? settle.completion : null;
      const settlement = end?.value as Settlement | undefined;
      const all = tasksIn(history, source, end);
      const deadLetters = new Set(settlement?.deadLetters);
      // A schedule can start the wait while a submission is still in flight, and the wait then ignores that task.
      const accepted = all.filter(
        ({ submission: { completion } }) =>
          completion?.type === "ok" && completion.index < (settle?.invoke.index ?? Infinity),
      );
      const missing = accepted.filter(
        ({ effects, id }) => effects.length === 0 && !deadLetters.has(id),
      );
      const repeated = all.filter(({ effects }) => effects.length > 1);
      const refused = all.filter(({ submission }) => submission.completion?.type === "fail");
      const mismatch = whyNoIdMatches(history, source, all, settlement);
      const waitedMs = mismatch === null ? (settlement?.gaveUpAfterMs ?? null) : null;
      const drafts = [
        ...(delivery === "exactly-once" ? repeated.map((it) => duplicate(it, history)) : []),
        ...(waitedMs === null ? [] : missing.map((it) => lost(it, history, waitedMs))),
        ...refused.filter(hasEffect).map((it) => refusedWithEffect(it, history)),
      ];
      const details = {
        accepted: accepted.length,
        withoutEffect: missing.length,
        repeated: repeated.length,
        deadLetters: deadLetters.size,
        isIdle: missing.length === 0 && !accepted.some(hasEffect),
      };
      const findings = drafts.map((draft) => renderFinding(draft, history));
      const unknownReason = mismatch ?? whyUnknown(settle, accepted, missing, source);
      return verdictOn(findings, unknownReason, { details });
    },
  };
}

/** The id of the task that an operation submitted. */
export function taskIdOf({ invoke }: Operation): string {
  return String(invoke.value);
}

function tasksIn(history: History, source: string, end: Op | null): readonly Task[] {
  const byId = new Map<string, Task>();
  for (const submission of history.operations) {
    const id = taskIdOf(submission);
    // A task counts as refused only if all its submissions were.
    const isRefusedRetry = byId.has(id) && submission.completion?.type === "fail";
    if (submission.invoke.f === "submit" && !isRefusedRetry)
      byId.set(id, { id, submission, effects: [], mockFaults: [] });
  }
  for (const { call, op } of mockCalls(history)) {
    const task = call.role === source ? byId.get(call.task ?? "") : undefined;
    if (call.outcome === "performed") task?.effects.push(op);
    if (call.fault) task?.mockFaults.push({ op, description: `${call.fault} by ${source}` });
  }
  if (end !== null)
    for (const id of (end.value as Settlement).effects ?? []) byId.get(id)?.effects.push(end);
  return [...byId.values()];
}

function hasEffect({ effects }: Task): boolean {
  return effects.length > 0;
}

/** A wrong `idOf` or a list of other ids would make every task look lost. */
function whyNoIdMatches(
  history: History,
  source: string,
  all: readonly Task[],
  settlement: Settlement | undefined,
): string | null {
  const calls = mockCalls(history).filter(({ call }) => call.role === source);
  const ids = settlement?.effects ?? calls.map(({ call }) => call.task);
  const submitted = new Set(all.map(({ id }) => id));
  if (ids.length === 0 || all.length === 0 || ids.some((id) => submitted.has(id ?? "")))
    return null;
  const call = calls[0]?.call;
  return call === undefined
    ? `'${source}' lists ids such as ${ids[0]}, but none that was submitted. Return the ids that submit received.`
    : `No call of ${source} has the id of a submitted task. idOf returned ${call.task} for ${call.method} ${call.path} ${call.body}. Return the id that submit received.`;
}

function whyUnknown(
  settle: Operation | undefined,
  accepted: readonly Task[],
  missing: readonly Task[],
  source: string,
): string | null {
  if (accepted.length === 0) return "No task was accepted, so nothing was tested.";
  if (settle === undefined) return "The run ended before it waited for the effects of its tasks.";
  if (settle.completion?.type !== "ok")
    return `The wait for the effects at '${source}' ended without an answer (${errorOf(settle)}). If the system needs longer, raise the option within of tasks.`;
  // Earlier releases stopped waiting at the first repeated id.
  if (missing.length > 0)
    return `The wait ended early, when ${missing.length} of the accepted tasks had not had their effect. Run the test again.`;
  if (accepted.some(hasEffect)) return null;
  return "No task had its effect, so nothing was tested: every accepted task is a dead letter. Look for the cause in the application's log.";
}

function errorOf({ completion }: Operation): string {
  return [completion?.error ?? "no response"].flat().slice(0, 2).join(": ");
}

function duplicate(task: Task, history: History): DraftFinding {
  const { effects, id, submission } = task;
  const lines = [...new Set(effects.map(({ index }) => index))];
  const since = (from: number) => faultsBetween(task, history, from, lines.at(-1) ?? 0);
  // A list of ids does not say when each effect happened, and an earlier fault can have queued the task twice.
  const between = lines.length > 1 ? since(lines[0] ?? 0) : [];
  const faults = between.length > 0 ? between : since(submission.invoke.index);
  const when = between.length > 0 ? "Between the effects" : "After the submission";
  const where = lines.length > 1 ? text`at ${opRefs(lines)}` : text`as listed at ${opRefs(lines)}`;
  const message = text`Task ${id} had its effect ${effects.length} times, ${where}. It was submitted at ${opRef(submission.invoke.index)}. ${faultsText(faults, when)}`;
  return { anomaly: "duplicate-effect", message, ops: linesOf(submission, faults, lines) };
}

function lost(task: Task, history: History, waitedMs: number): DraftFinding {
  const { id, submission } = task;
  const faults = faultsBetween(task, history, submission.invoke.index, Infinity);
  const message = text`Task ${id} was accepted at ${opRef(submission.completion?.index ?? 0)}, but never had its effect. ${faultsText(faults, "After the submission")} No task finished in the last ${waitedMs / 1_000} s of the run; if yours can take longer, raise the option within of tasks.`;
  return { anomaly: "lost-task", message, ops: linesOf(submission, faults, []) };
}

function refusedWithEffect(task: Task, history: History): DraftFinding {
  const { effects, id, submission } = task;
  const lines = [...new Set(effects.map(({ index }) => index))];
  const refusal = submission.completion?.index ?? 0;
  const faults = faultsBetween(task, history, submission.invoke.index, refusal);
  const message = text`Task ${id} was refused at ${opRef(refusal)} (${errorOf(submission)}), but had its effect, as seen at ${opRefs(lines)}. ${faultsText(faults, "During the submission")} If this error leaves the outcome open, make the client report it as info.`;
  return { anomaly: "refused-task-effect", message, ops: linesOf(submission, faults, lines) };
}

/** The first faults that were active between two lines. */
function faultsBetween(task: Task, history: History, from: number, to: number): readonly Fault[] {
  const records = faultRecords(history);
  const injected = records.flatMap(({ op, record }, at): Fault[] => {
    if (record.outcome !== "installed" || op.index > to) return [];
    const heal = records.slice(at + 1).find((it) => it.record.fault === record.fault);
    const description = `${record.fault} (${record.description})${op.index < from ? ", still active after its start" : ""}`;
    return (heal?.op.index ?? Infinity) < from
      ? []
      : [{ op, description, isUnlikely: !INTERRUPTING.includes(record.fault) }];
  });
  const all = [
    ...task.mockFaults.filter(({ op }) => op.index >= from && op.index < to),
    ...injected,
  ];
  const likely = all.filter(({ isUnlikely }) => !isUnlikely);
  return (likely.length > 0 ? likely : all)
    .toSorted((a, b) => a.op.index - b.op.index)
    .slice(0, MOST_FAULTS_NAMED);
}

function faultsText(faults: readonly Fault[], when: string): Text {
  if (faults.length === 0) return `${when}, there was no fault.`;
  const named = faults.map(({ description, op }) => text`${description} at ${opRef(op.index)}`);
  return text`${when}: ${joinText(named, ", ")}.`;
}

function linesOf(
  { completion, invoke }: Operation,
  faults: readonly Fault[],
  effects: readonly number[],
): number[] {
  const own = completion === null ? [invoke] : [invoke, completion];
  const ops = [...own, ...faults.map(({ op }) => op)].map(({ index }) => index);
  return [...new Set([...ops, ...effects])].sort((a, b) => a - b);
}
