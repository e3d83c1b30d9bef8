import { evidenceByNode, readEvidence } from "../../core/faults/evidence.ts";
import { faultBands } from "../../core/faults/fault-bands.ts";
import { displayFaultName, isMomentary } from "../../core/faults/fault-types.ts";
import {
  type FaultRecord,
  type FaultWindow,
  faultRecord,
  faultRecords,
} from "../../core/faults/faults.ts";
import { LOSS_CLAUSE, lostDataLines } from "../../core/faults/lost-data.ts";
import { machineEffectsText } from "../../core/faults/machine-effects.ts";
import { momentText } from "../../core/faults/schedule.ts";
import { causeIn, outputIn, startsCrash } from "../../core/history/crash-cause.ts";
import { crashReportOf, withSignalWords } from "../../core/history/crash-report.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { messageIn } from "../../core/history/log-record.ts";
import { reportText } from "../../core/history/log-reports.ts";
import { crashLoggedAt, harnessNote, harnessNotes } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import { durationText } from "../../core/text/numbers.ts";
import { membersOf } from "../../core/values/json.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { callText, nodeOf, resultText } from "../text/operations.ts";
import { NO_CODE, type Step, WEIGHTS } from "./step.ts";

type Faults = readonly FaultWindow[];
const NS_PER_US = 1_000;
/** A run this small has been shrunk, so all of it matters. */
const FEW_OPERATIONS = 8;
const FEW_FAULTS = 4;
const MAX_OTHER_OPERATIONS = 4;
const MAX_MENTIONED = 2;
const VALUE_CHARS = 60;
const WAIT_FOR_TASKS = "settle";
const ERROR_LINE = /^\s*(?:[\w.]*(?:Error|Exception)\b|panic|fatal|error).*/im;

/** A story gives it a line of its own. */
const SECOND_CRASH = /; in its restart, [^;]*/g;

const VERBS = new Map<string, readonly [start: string, end: string]>([
  ["kill", ["killed", "restarted after"]],
  ["terminate", ["terminated", "restarted after"]],
  ["power-loss", ["lost power", "restarted after"]],
  ["pause", ["paused", "resumed after"]],
]);

/** The operations, faults, calls of mocks and crashes that lead to a finding. Every driver has these. */
export function historySteps(data: RunData, finding: ReportFinding, faults?: Faults): Step[] {
  const operations = operationSteps(data, finding);
  const notes = finding.nemesisOps.flatMap((op) => noteSteps(op, data.history));
  const fromUs = Math.min(...[...operations, ...notes].map(({ atUs }) => atUs));
  const told = faults ?? likelyFaults(data, finding, fromUs);
  return [
    ...firstStartSteps(data.history),
    ...operations,
    ...faultSteps(data, told, endOf(finding)),
    ...notes,
  ];
}

/** If the node survived its crashes, a later fault is the more likely cause, and needs the room. */
function firstStartSteps(history: History): readonly Step[] {
  const note = harnessNotes(history).find((it) => it.note === "first-start");
  return (
    note?.crashes.slice(note.failure ? 0 : -1).map(({ losses, text }) => ({
      ...stepAt(0, note.node, `in its first start, ${text}`, "fault", WEIGHTS.fault),
      remarks: losses.map((it) => ({ text: it, ...NO_CODE })),
    })) ?? []
  );
}

/** When the failure was complete. A lost task has no such moment. */
export function endOf({ nemesisOps, operations }: ReportFinding): number {
  const lines = [...operations.map((it) => it.completion ?? it.invoke), ...nemesisOps];
  const last = lines.toSorted((a, b) => a.index - b.index).at(-1);
  return last === undefined || faultRecord(last) ? Infinity : last.time / NS_PER_US;
}

function operationSteps({ history }: RunData, finding: ReportFinding): readonly Step[] {
  const finalAt = finalPhaseIndex(history);
  const isFinal = ({ invoke }: Operation): boolean => invoke.index > finalAt;
  const ordinary = finding.operations.filter((it) => !isFinal(it));
  // All clients make the same final read.
  const named = [...ordinary, ...finding.operations.filter(isFinal).slice(-1)];
  const untilUs = endOf(finding);
  const others = history.operations.filter(
    (it) =>
      !isFinal(it) &&
      it.invoke.f !== WAIT_FOR_TASKS &&
      it.invoke.time / NS_PER_US <= untilUs &&
      !named.some(({ invoke }) => invoke.index === it.invoke.index),
  );
  // A counterexample of three operations or more is complete.
  const isFew = ordinary.length < 3 && others.length + named.length <= FEW_OPERATIONS;
  // A user's check names no operation, but its message usually has the id that one of them submitted.
  const message = ordinary.length === 0 && named.length > 0 ? (finding.steps[0] ?? "") : "";
  const words = [...new Set(message.match(/[\w-]+/g))];
  const mentioned = words.flatMap(
    (word) =>
      others.findLast(
        ({ completion, invoke }) => String(invoke.value ?? completion?.value) === word,
      ) ?? [],
  );
  const main = [...named, ...mentioned.slice(0, MAX_MENTIONED)];
  // What led to a crash is what the node was doing then.
  const isPending = ({ completion }: Operation): boolean =>
    completion?.type !== "ok" || completion.time / NS_PER_US >= untilUs;
  const isCrash = finding.anomaly === "crash";
  // In a system that never recovers, all later operations fail like the first.
  const pending = others.filter(isPending).slice(0, isCrash ? undefined : 1);
  const context = named.length === 0 ? pending : isFew ? others : [];
  const rest = context.filter((it) => !main.includes(it)).slice(-MAX_OTHER_OPERATIONS);
  return [
    ...main.map((it) => operationStep(it, isFinal(it) ? WEIGHTS.otherOperation : WEIGHTS.named)),
    ...rest.map((it) => operationStep(it, WEIGHTS.otherOperation)),
  ];
}

function operationStep(operation: Operation, weight: number): Step {
  const { invoke } = operation;
  const text = `${callText(invoke, VALUE_CHARS)} → ${resultText(operation, VALUE_CHARS)}`;
  const step = stepAt(invoke.time, nodeOf(operation) ?? "client", text, "operation", weight);
  return { ...step, operation: invoke.index };
}

/** The faults that the finding blames, or else those since the first step, with the ones that stop a node first. */
function likelyFaults(data: RunData, finding: ReportFinding, fromUs: number) {
  const untilUs = endOf(finding);
  const all = faultBands(data.history, data.verdict.driver).filter(
    ({ fromNs }) => fromNs / NS_PER_US <= untilUs,
  );
  const isBlamed = ({ fault, fromNs, toNs }: FaultWindow): boolean =>
    finding.suspects.some(
      (it) => it.fault === fault && it.atNs >= fromNs && it.atNs <= (toNs ?? Infinity),
    );
  const blamed = all.filter(isBlamed);
  const later = all.filter(({ toNs }) => (toNs ?? Infinity) / NS_PER_US >= fromUs);
  // A final check comes after all faults.
  const since = later.length > 0 ? later : all.slice(-FEW_FAULTS);
  const likely = since.toSorted((a, b) => Number(VERBS.has(b.fault)) - Number(VERBS.has(a.fault)));
  const isShrunk = Boolean(data.plan?.schedule) && all.length <= FEW_FAULTS;
  return (isShrunk ? all : blamed.length > 0 ? blamed : likely).slice(0, FEW_FAULTS);
}

function faultSteps(data: RunData, faults: Faults, untilUs: number) {
  const records = faultRecords(data.history);
  return faults.flatMap(({ description, fault, fromNs, nodes, toNs }): readonly Step[] => {
    const told = description
      .replace(`${nodes[0]}: `, "")
      .replaceAll(LOSS_CLAUSE, "")
      .replaceAll(SECOND_CRASH, "");
    const [name, what] = [displayFaultName(fault), told];
    const [start, end] = VERBS.get(fault) ?? [
      what.includes(name) ? what : `${name}: ${what}`,
      isMomentary(fault) ? "took" : "for",
    ];
    const { record } =
      records.find(
        (it) =>
          it.op.time >= fromNs && it.record.fault === fault && it.record.outcome === "installed",
      ) ?? {};
    const effects = machineEffectsText(record?.evidence);
    const ended = toNs === null ? "" : `, ${end} ${durationText(toNs - fromNs)}`;
    const verb = ended && VERBS.has(fault) ? "" : ", came back";
    const healed = effects ? ended + verb + effects : ended;
    const text = `${start}${forcedKill(record)}${toNs === fromNs && isMomentary(fault) ? "" : healed}`;
    const isLocal =
      VERBS.has(fault) || isMomentary(fault) || /^(crash-point|failed |disk-|clock)/.test(fault);
    const isOfNodes = nodes.length > 0 && (isLocal || nodes.length === 1);
    const who = isOfNodes ? nodes.join(",") : "network";
    const step = stepAt(fromNs, who, text, "fault", WEIGHTS.fault);
    const at = record?.at;
    const isTold = at === undefined || !VERBS.has(fault);
    const moment = isTold ? [] : [{ text: momentText(at), ...NO_CODE }];
    // The return of a clock is a second jump, which can expire a lock.
    const hasReturned = fault.startsWith("clock") && toNs !== null && toNs / NS_PER_US <= untilUs;
    const back = hasReturned
      ? [stepAt(toNs, who, "the clock returns to the correct time", "fault", WEIGHTS.fault)]
      : [];
    const heal = records.find(
      (it) => it.op.time >= fromNs && it.record.fault === fault && it.record.phase === "stop",
    );
    return [
      {
        ...step,
        fault,
        remarks: [...moment, ...lossRemarks(record), ...lossRemarks(heal?.record)],
      },
      ...back,
    ];
  });
}

/** What each stepped node lost, and where it crashed again. */
function lossRemarks(record: FaultRecord | undefined): Step["remarks"] {
  const byNode = Object.entries(membersOf(record?.evidence));
  return byNode.flatMap(([node, own]) => {
    const who = byNode.length > 1 ? `${node} ` : "";
    const { again } = membersOf(own);
    const { at, call } = membersOf(again);
    const crash = typeof at === "string" ? [`crashed again ${at.split("-")[0]} ${call}`] : [];
    const later = [...crash, ...lostDataLines(again)].map((it) => `in its restart, ${it}`);
    const { diskRemarks = [] } = readEvidence(own);
    return [...diskRemarks, ...lostDataLines(own), ...later].map((it) => ({
      text: who + it,
      ...NO_CODE,
    }));
  });
}

/** A clause about the nodes that did not exit in time after SIGTERM, or "". */
function forcedKill(record: FaultRecord | undefined): string {
  if (record?.fault !== "terminate") return "";
  const late = evidenceByNode(record).filter(({ graceSufficed }) => graceSufficed === false);
  const graceMs = late[0]?.graceMs;
  if (graceMs === undefined) return "";
  const who = late.length < record.nodes.length ? `${late.map(({ node }) => node)} ` : "";
  return `, ${who}killed when the grace period of ${graceMs / 1_000} s ran out`;
}

function noteSteps(op: Op, history: History): readonly Step[] {
  const note = harnessNote(op);
  switch (note?.note) {
    case "call": {
      const { body, fault, method, path, role, status } = note;
      const text = `${method} ${path} ${body} → ${fault === "lose-response" ? "response lost" : status}`;
      return [stepAt(op.time, role, text, "program", WEIGHTS.named)];
    }
    case "supervised-exit":
    case "incident": {
      const [how = ""] = note.message.replace(`${note.node} `, "").split(/\.?\n/);
      const logged = crashLoggedAt(history, note.node, op.time);
      const cause = note.uncaught === undefined ? toldCause(note.message, logged) : null;
      const text = [withSignalWords(how), cause ?? ERROR_LINE.exec(note.message)?.[0] ?? []]
        .flat()
        .map((it) => it.trim())
        .join(": ");
      return [stepAt(op.time, note.node, text, "crash", WEIGHTS.crash)];
    }
    case "first-start": {
      const { error = "", node = note.node } = note.failure ?? {};
      const cause = toldCause(error) ?? outputIn(error).at(-1)?.trim();
      return [
        stepAt(op.time, node, `did not start${cause ? `: ${cause}` : ""}`, "crash", WEIGHTS.crash),
      ];
    }
    case "invariant":
      return [stepAt(op.time, note.node, note.message, "crash", WEIGHTS.crash)];
    case "log": {
      const cause = note.pattern ? null : causeIn([note.line, ...note.following]);
      const text = `logged: ${note.report ? reportText(note.report) : (cause ?? messageIn(note.line))}`;
      return [stepAt(op.time, note.node, text, "crash", WEIGHTS.crash)];
    }
    default:
      return [];
  }
}

function toldCause(message: string, logged: readonly string[] = []): string | null {
  const report = crashReportOf(message);
  // `causeIn` does not know the lines of signal handlers, and would take an earlier error.
  if (logged.length === 0 && report[0] && !startsCrash(report[0])) return report[0];
  return causeIn([...logged, ...report, ...outputIn(message)]);
}

export function stepAt(
  ns: number,
  who: string,
  text: string,
  kind: Step["kind"],
  weight = 0,
): Step {
  const atUs = Math.round(ns / NS_PER_US);
  return { atUs, event: null, who, text, kind, operation: null, remarks: [], weight, ...NO_CODE };
}
