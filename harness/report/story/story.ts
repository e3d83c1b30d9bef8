import type { Operation } from "../../core/history/history.ts";
import type { Trace } from "../../core/history/trace.ts";
import { type ReportFinding, reportFindingsOf } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { withEventNumbers } from "./event-numbers.ts";
import { endOf, historySteps } from "./history-steps.ts";
import { crashStep, programStep, withLosses, withRequest } from "./program-steps.ts";
import { type Step, WEIGHTS } from "./step.ts";
import { TraceIndex } from "./trace-index.ts";
import { unansweredSteps } from "./unanswered.ts";
import { weighed } from "./weights.ts";

/** Taken from a step's weight for each told step that has the same line and operation. */
const REPETITION_POINTS = 4;

/** The few events that caused a violation. */
export interface Story {
  /** In time order. */
  readonly steps: readonly Step[];
  /** The history indexes of two operations that ran at the same time, if the story is a race between them. */
  readonly race: readonly [number, number] | null;
  /** On real nodes: the finding that the story tells, and the period from its first fault on, if it has one. */
  readonly finding?: ReportFinding;
  readonly spanNs?: readonly [from: number, to: number] | undefined;
}

/** Tells the first violation of a run in at most `maxRows` steps and remarks. Null if there is nothing to tell. */
export function storyOf(data: RunData, maxRows: number): Story | null {
  const finding = reportFindingsOf(data).find(({ valid }) => valid === false);
  if (finding === undefined || data.verdict.valid !== false) return null;
  const { history, messages } = data;
  const known = historySteps(data, finding);
  const isStepped = Boolean(data.plan?.stepper?.roles.length);
  const all = isStepped
    ? withEventNumbers(known, data)
    : messages?.frames
      ? withPrograms(known, messages, finding)
      : known;
  const steps = heaviest(all, maxRows).toSorted(
    (a, b) => a.atUs - b.atUs || (a.event ?? 0) - (b.event ?? 0),
  );
  // A counterexample shows operations better.
  const isPlain = ({ event, frames, kind }: Step): boolean =>
    kind === "operation" && frames.length === 0 && !(isStepped && event !== null);
  if (steps.every(isPlain)) return null;
  const busy = new Set(
    steps.flatMap(({ kind, operation }) => (kind === "program" ? (operation ?? []) : [])),
  );
  const operations = [...busy].map((at) =>
    history.operationAt(history.columns.rowOf(history.findLine(at))),
  );
  const isFaulty = steps.some(({ kind }) => kind === "fault");
  const named = operations.filter((it) =>
    finding.operations.some(({ invoke }) => invoke.index === it.invoke.index),
  );
  return { steps, race: raceIn(isFaulty ? named : operations) };
}

/** Adds the lines of code to the steps of the history, and the steps that the programs took in between. */
function withPrograms(
  known: readonly Step[],
  trace: Trace,
  finding: ReportFinding,
): readonly Step[] {
  const index = new TraceIndex(trace);
  const firstId = trace.events.find(({ kind }) => kind === "called" || kind === "fault")?.id ?? 0;
  const untilUs = endOf(finding);
  const events = trace.events.filter(({ atUs, id }) => id >= firstId && atUs <= untilUs + 1);
  const ends = events.flatMap((it) => (it.kind === "ended" && it.why !== null ? [it] : []));
  const exit = known.findLast(({ kind }) => kind === "crash");
  const crash = exit ? ends.findLast(({ lane }) => lane === exit.who) : ends.find((it) => it.crash);
  const told = [
    ...known.flatMap((step) => {
      if (step.kind === "operation") return [withRequest(step, trace, index)];
      if (step.kind === "fault") return [withLosses(step, trace, index)];
      return step.kind === "crash" && crash === undefined ? [step] : [];
    }),
    ...(crash ? [crashStep(crash, index)] : []),
  ];
  // Without an operation that succeeds, a node that never recovers repeats its crash to the end of the run.
  const lastId = finding.operations.length === 0 && crash ? crash.id : Infinity;
  const candidates = events.flatMap((event) => {
    const root = index.rootOf(event);
    const isCrashOutput =
      event.kind === "output" && ends.some((it) => it.crash && it.atUs === event.atUs);
    // Clients also send probes, and servers send nothing but responses.
    const isWanted = event.stack && event.id < lastId && root.lane !== "client" && !isCrashOutput;
    // Redis did nothing, and the client sends the whole script next.
    const isCacheMiss = index.responses.get(event.id)?.detail.startsWith("NOSCRIPT");
    const step = isWanted && !isCacheMiss ? programStep(event, index) : null;
    return step ? [{ step, event }] : [];
  });
  // A call that a mock has noted is shown as the program's request.
  const calls = known
    .filter(({ kind }) => kind === "program")
    .map((call) => {
      const isCall = ({ event }: (typeof candidates)[number]): boolean =>
        event.kind === "sent" &&
        event.to.startsWith(call.who) &&
        Math.abs((index.readAtUs.get(event.id) ?? -2) - call.atUs) <= 1;
      return { ...(candidates.find(isCall)?.step ?? call), weight: WEIGHTS.named };
    });
  const others = weighed(candidates, [...told, ...calls], index);
  const twin = (step: Step) => others.find(({ event }) => event === step.event);
  const isIn = (steps: readonly Step[], step: Step) =>
    steps.some(({ event }) => event === step.event);
  const unanswered = crash ? [] : unansweredSteps(trace.events, index, untilUs);
  return [
    ...told,
    ...calls.map((it) => ({ ...it, text: twin(it)?.text ?? it.text })),
    ...[...unanswered, ...others.filter((it) => !isIn(unanswered, it))].filter(
      (it) => !isIn(calls, it),
    ),
  ];
}

function heaviest(all: readonly Step[], maxRows: number): readonly Step[] {
  const left = new Map(
    all
      .toSorted((a, b) => b.weight - a.weight)
      .slice(0, 10 * maxRows)
      .map((it) => [it, it.weight]),
  );
  const chosen: Step[] = [];
  for (let rows = 0; left.size > 0; ) {
    const [step] = [...left].reduce((best, it) => (it[1] > best[1] ? it : best));
    left.delete(step);
    if (rows + 1 + step.remarks.length > maxRows) continue;
    rows += 1 + step.remarks.length;
    chosen.push(step);
    for (const [other, weight] of left)
      if (other.operation === step.operation && other.frames.at(-1) === step.frames.at(-1))
        left.set(other, weight - REPETITION_POINTS);
  }
  return chosen;
}

function raceIn(operations: readonly Operation[]): Story["race"] {
  const inOrder = operations.toSorted((a, b) => a.invoke.index - b.invoke.index);
  for (const [at, { completion, invoke }] of inOrder.entries()) {
    const next = inOrder[at + 1]?.invoke.index;
    if (next !== undefined && next < (completion?.index ?? Infinity)) return [invoke.index, next];
  }
  return null;
}
