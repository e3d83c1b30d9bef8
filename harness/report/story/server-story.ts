import { faultBands } from "../../core/faults/fault-bands.ts";
import { type FaultWindow, faultRecords } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { messageIn, templateOf } from "../../core/history/log-lines.ts";
import { harnessNotes, notedLines } from "../../core/history/notes.ts";
import { groupName } from "../../core/verdicts/failure-groups.ts";
import { failuresIn, resultsNamed } from "../../core/verdicts/named-failure.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";
import { type ReportFinding, reportFindingsOf } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { nodeOf } from "../text/operations.ts";
import { endOf, historySteps } from "./history-steps.ts";
import { logStep, logSteps, STACK_FRAME } from "./log-steps.ts";
import { NO_CODE, type Step } from "./step.ts";
import type { Story } from "./story.ts";

const NS_PER_US = 1_000;
const MAX_ROWS = 20;
const MAX_OPERATIONS = 8;
const MAX_PER_CHECKER = 3;
const MAX_FAULTS = 4;
const RECENT_NS = 5e9;
const MAX_LOG_LINES = 8;
const MAX_ERRORS = 3;
const ERROR_LEVEL = /\b(?:error|fatal|panic)\b/i;
/** The cause of a failure can come shortly before its first operation, and a server can log it shortly after the last. */
const MARGIN_US = 2_000_000;

/**
 * Tells one failure of a run on real nodes: its operations, the faults, and the rare log lines between them. If the
 * system did not recover, the story ends with the end of a node's log. Null if the run has no such failure.
 * @param failure the name of its group.
 */
export function serverStoryOf(data: RunData, failure: string): Story | null {
  const [[checker, result] = []] = Object.entries(resultsNamed(data.verdict.checkers, failure));
  const first = result?.findings?.[0];
  if (checker === undefined || first === undefined) return null;
  const { anomaly, blame } = first;
  const ops = linesOf(first, data);
  const checkers = { [checker]: { valid: false, findings: [{ ...first, ops }] } };
  const [finding] = reportFindingsOf({ ...data, verdict: { ...data.verdict, checkers } });
  if (finding === undefined) return null;
  const faults = faultsBefore(finding, data);
  const suspects = faults.map(({ fault, fromNs }) => ({ fault, atNs: fromNs }));
  const all = historySteps(data, { ...finding, suspects }).toSorted(byTime);
  const operations = all.filter(({ kind }) => kind === "operation");
  const isUnrecovered = anomaly === "no-recovery" || result?.valid === "unknown";
  const node = result?.doubts?.find(({ name }) => name === first.name)?.node;
  // A long counterexample keeps its start and its end.
  const omitted = isUnrecovered
    ? operations
    : operations.slice(MAX_OPERATIONS / 2, -MAX_OPERATIONS / 2);
  const missed = anomaly === "lost-write" && blame && !blame.isCounter ? operations.at(-1) : null;
  const known = all
    .filter((it) => !omitted.includes(it) && (it.kind !== "fault" || faults.length > 0))
    .map((it) => (it === missed ? { ...it, text: `misses the write: ${it.text}` } : it));
  const room = Math.max(1, Math.min(MAX_LOG_LINES, MAX_ROWS - known.length));
  // A node reports what it has lost when its fault is healed, and the loss may be read much later.
  const healedUs = Math.max(0, ...faults.map(({ toNs }) => (toNs ?? Infinity) / NS_PER_US));
  const untilUs = blame?.faults.length ? healedUs + MARGIN_US : endOf(finding);
  const span = [(known[0]?.atUs ?? 0) - MARGIN_US, untilUs + MARGIN_US] as const;
  const logs = isUnrecovered
    ? logEnd(data, room, known, node)
    : logSteps(data.logLines ?? [], span, room);
  return { steps: [...known, ...logs].sort(byTime), race: null };
}

/** The stories of the first failures of each checker, by the failure's name. */
export function serverStories(data: RunData): readonly (readonly [string, Story])[] {
  return Object.entries(data.verdict.checkers).flatMap(([checker, result]) => {
    const names = new Set(failuresIn(result).map((it) => groupName(checker, it)));
    return [...names].slice(0, MAX_PER_CHECKER).flatMap((name) => {
      const story = serverStoryOf(data, name);
      // A counterexample shows operations better.
      return story?.steps.some(({ kind }) => kind !== "operation") ? [[name, story] as const] : [];
    });
  });
}

/** The history lines to tell. The first read that missed a write says more than the final read. */
function linesOf({ anomaly, blame, ops }: Finding, { history }: RunData): readonly number[] {
  if (anomaly === "lost-write" && blame)
    return [blame.acknowledged, blame.lastSeen ?? [], blame.contradicted].flat();
  const exit = notedLines(history).find(
    ({ note }) => note.note === "incident" && note.kind === "exited" && !note.cause,
  );
  return anomaly === "exit" && exit ? [exit.op.index] : ops;
}

function byTime(a: Step, b: Step): number {
  return a.atUs - b.atUs;
}

/** The faults that the finding blames, and then those during its operations or shortly before. */
function faultsBefore(
  finding: ReportFinding,
  { history, verdict }: RunData,
): readonly FaultWindow[] {
  const { operations, suspects } = finding;
  const earlier = faultBands(history, verdict.driver).filter(
    ({ fromNs }) => fromNs / NS_PER_US <= endOf(finding),
  );
  const blamed = earlier.filter((it) => suspects.some(({ atNs }) => atNs === it.fromNs));
  const ordinary = operations.filter(({ invoke }) => invoke.index < finalPhaseIndex(history));
  const firstNs = ordinary[0]?.invoke.time ?? 0;
  const recent = earlier.filter(({ toNs }) => (toNs ?? Infinity) >= firstNs - RECENT_NS);
  // A final read only reveals a loss, which most likely happened soon after the write.
  const isRevealed = ordinary.length > 0 && ordinary.length < operations.length;
  const distanceOf = ({ fromNs, toNs }: FaultWindow): number =>
    Math.max(0, fromNs - firstNs, firstNs - (toNs ?? Infinity));
  const likely = isRevealed
    ? recent.sort((a, b) => distanceOf(a) - distanceOf(b))
    : recent.reverse();
  return [...new Set([...blamed, ...likely])].slice(0, MAX_FAULTS);
}

/** The errors and last lines of the node that exited, or else did not restart, or else failed the last request, or else has a log. */
function logEnd(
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
  const logs = nodeLogs.filter((it) => it.tail.trim() !== "" && it.node === (node ?? it.node));
  const log = logs.find((it) => failed && it.node === nodeOf(failed)) ?? logs[0];
  if (log === undefined) return [];
  const lines = log.tail.split("\n").filter((line) => !STACK_FRAME.test(line));
  const last = lines.slice(-count).map(messageIn);
  const templates = last.map(templateOf);
  const remarks = last
    .filter((text, at) => templates.lastIndexOf(templateOf(text)) === at)
    .map((text) => ({ text, ...NO_CODE }));
  // A node that stops serving can go on logging, which pushes the cause out of the last lines.
  const errors = logLines.filter(
    (it) =>
      it.node === log.node &&
      ERROR_LEVEL.test(it.text) &&
      !templates.includes(templateOf(messageIn(it.text))),
  );
  const endUs = Math.round((history.nemesisOps.at(-1)?.time ?? 0) / NS_PER_US);
  return [
    ...logSteps(errors, [told[0]?.atUs ?? 0, endUs], MAX_ERRORS),
    { ...logStep(endUs, log.node, `nodes/${log.node}/${log.name} ends with:`), remarks },
  ];
}
