import { earlyHangNs } from "../../core/faults/early-hang.ts";
import { episodeTitle } from "../../core/faults/episode-title.ts";
import type { FaultWindow } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { harnessNotes, notedLines, stuckIn } from "../../core/history/notes.ts";
import { isWrite } from "../../core/history/operation-types.ts";
import { wasExecuted } from "../../core/history/served.ts";
import { groupName } from "../../core/verdicts/failure-groups.ts";
import { failuresIn, resultsNamed } from "../../core/verdicts/named-failure.ts";
import type { Finding } from "../../core/verdicts/verdict.ts";
import { leaderTerms } from "../facts/leader-terms.ts";
import { type ReportFinding, reportFindingsOf } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { nodeOf } from "../text/operations.ts";
import { electionSteps } from "./election-steps.ts";
import { withEventNumbers } from "./event-numbers.ts";
import { historySteps, stepAt } from "./history-steps.ts";
import { logEnd } from "./log-end.ts";
import { logSteps } from "./log-steps.ts";
import { stackSteps } from "./stack-steps.ts";
import { stallSteps } from "./stall-steps.ts";
import type { Step } from "./step.ts";
import type { Story } from "./story.ts";
import { lastWorkOf, withoutRepeats } from "./stuck-steps.ts";
import { toldEpisodes } from "./told-episodes.ts";

const NS_PER_US = 1_000;
const MAX_ROWS = 20;
const MAX_PER_CHECKER = 3;
const LEAST_FAULTS = 2;
const MAX_LOG_LINES = 6;
const MAX_BROKEN_NODES = 5;
/** How long after an event a server may log it. */
const MARGIN_NS = 2e9;

interface StoryOptions {
  readonly maxRows?: number;
  /** Tells the finding that the verdict's reason describes, which is the checker's first. Default: the earliest. */
  readonly isUnderHeadline?: boolean;
}

/**
 * Tells a failure on real nodes: the episodes before it, its operations, and rare log lines. If the system did not recover,
 * the story starts where each broken node last worked, and ends with a node's log. Null if the run has no such failure.
 * @param failure the name of its group.
 */
export function serverStoryOf(
  data: RunData,
  failure: string,
  { isUnderHeadline = false, maxRows = MAX_ROWS }: StoryOptions = {},
): Story | null {
  const [[checker, result] = []] = Object.entries(resultsNamed(data.verdict.checkers, failure));
  const { findings = [] } = result ?? {};
  const lastOf = (it: Finding): number => it.blame?.contradicted ?? it.ops.at(-1) ?? Infinity;
  const [first] = isUnderHeadline ? findings : findings.toSorted((a, b) => lastOf(a) - lastOf(b));
  if (checker === undefined || first === undefined) return null;
  const { anomaly, blame } = first;
  const node = result?.doubts?.find(({ name }) => name === first.name)?.node;
  const ops = linesOf(first, data, node);
  const details = result?.details ?? {};
  const checkers = { [checker]: { valid: false, details, findings: [{ ...first, ops }] } };
  const [finding] = reportFindingsOf({ ...data, verdict: { ...data.verdict, checkers } }).map(
    withoutWitnesses,
  );
  if (finding === undefined) return null;
  const isUnrecovered = anomaly === "no-recovery" || result?.valid === "unknown";
  const { goodNs: blamedNs, wrongNs } = momentsOf(finding, first, data);
  const broken = isUnrecovered ? brokenNodes(checker, node, data) : [];
  const work = broken.map((it) => lastWorkOf(data, it, wrongNs ?? data.history.endNs));
  const goodNs = Math.min(blamedNs, ...work.flatMap((it) => it.goodNs ?? []));
  const isEarlyHang = checker === "availability" && earlyHangNs(data.history) !== null;
  const episodes = isEarlyHang ? [] : toldEpisodes(data, goodNs, wrongNs);
  // A long counterexample keeps its start and its end.
  const half = Math.floor(maxRows / 6);
  const otherRows = isUnrecovered ? MAX_LOG_LINES : Math.min(finding.operations.length, 2 * half);
  const distanceOf = ({ fromNs }: FaultWindow): number =>
    Math.min(Math.abs(fromNs - goodNs), Math.abs(fromNs - (wrongNs ?? goodNs)));
  const faults = episodes
    .flatMap((it) => it.faults)
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .slice(0, Math.max(LEAST_FAULTS, maxRows - otherRows - half - episodes.length));
  const titles = episodes.flatMap(({ faults: own, fromNs, label }): Step | [] => {
    const hidden = own.filter((it) => !faults.includes(it)).length;
    const text = `${label ? episodeTitle(data.history, label) : "a chain of faults"}${hidden ? ` (${hidden} of ${own.length} faults not shown)` : ""}`;
    return label || hidden ? stepAt(fromNs, `episode ${label?.number ?? ""}`, text, "episode") : [];
  });
  // A node reports what it has lost when its fault is healed, and the loss may be read much later.
  const healedNs = Math.max(goodNs, ...faults.map((it) => it.toNs ?? it.fromNs)) + MARGIN_NS;
  const untilNs = isUnrecovered ? Math.min(healedNs, wrongNs ?? healedNs) : (wrongNs ?? healedNs);
  const all = historySteps(data, finding, faults)
    .filter(({ atUs }) => checker !== "audit" || atUs <= untilNs / NS_PER_US)
    .sort(byTime);
  const operations = all.filter(({ kind }) => kind === "operation");
  const omitted = isUnrecovered ? operations : operations.slice(half, -half);
  const missed = anomaly === "lost-write" && blame && !blame.isCounter ? operations.at(-1) : null;
  const stalls = stallSteps(data.history, finding, wrongNs ?? data.history.endNs);
  const fromNs = Math.min(goodNs, episodes[0]?.fromNs ?? goodNs - MARGIN_NS);
  const elections = isUnrecovered ? [] : electionSteps(data, [fromNs, untilNs]);
  const lastWork = work.flatMap((it) => it.steps);
  const known = [...all, ...stalls, ...elections, ...withoutRepeats(lastWork)]
    .filter((it) => !omitted.includes(it))
    .map((it) => (it === missed ? { ...it, text: `misses the write: ${it.text}` } : it));
  const stacks = isUnrecovered && checker !== "nodes" ? stackSteps(data) : [];
  const knownRows = [...known, ...known.flatMap((it) => it.remarks), ...titles, ...stacks].length;
  const room = Math.max(1, Math.min(MAX_LOG_LINES, maxRows - knownRows));
  // A failed start that names its line was followed by one that worked, so the end of the log says nothing about it.
  const logs =
    isUnrecovered && !(checker === "nemesis" && ops.length > 0)
      ? logEnd(data, room, [...known, ...lastWork], node)
      : logSteps(data.logLines ?? [], [fromNs, untilNs], room).filter(
          (it) => it.text !== elections[0]?.text,
        );
  const told = withEventNumbers(
    [...titles, ...known, ...logs, ...socketSteps(data, fromNs, untilNs)].sort(byTime),
    data,
  );
  const steps = [...withLeaders(told, data), ...stacks];
  return { steps, race: null, finding, spanNs: faults.length > 0 ? [fromNs, untilNs] : undefined };
}

/** The stories of the first failures of each checker, by the failure's name. Violations come first. */
export function serverStories(data: RunData, maxRows = MAX_ROWS) {
  const results = Object.entries(data.verdict.checkers);
  results.sort(([, a], [, b]) => Number(b.valid === false) - Number(a.valid === false));
  return results.flatMap(([checker, result]) => {
    const names = new Set(failuresIn(result).map((it) => groupName(checker, it)));
    return [...names].slice(0, MAX_PER_CHECKER).flatMap((name) => {
      const story = serverStoryOf(data, name, { isUnderHeadline: true, maxRows });
      // A counterexample shows operations better, but lacks the numbers of their events.
      const isUseful = story?.steps.some((it) => it.kind !== "operation" || it.event !== null);
      return story && isUseful ? [[name, story] as const] : [];
    });
  });
}

/** If the whole system is down, each node that got requests counts. */
function brokenNodes(checker: string, blamed: string | undefined, { history }: RunData) {
  // A replica that lacks writes may well serve its clients.
  if (checker === "audit") return [];
  if (checker !== "availability") return blamed === undefined ? [] : [blamed];
  const { nodes = [] } = stuckIn(history) ?? {};
  const all = nodes.length > 0 ? nodes : history.operations.flatMap((it) => nodeOf(it) ?? []);
  return [...new Set(all)].sort().slice(0, MAX_BROKEN_NODES);
}

/** The history lines to tell. The first read that missed a write says more than the final read. */
function linesOf({ anomaly, blame, ops }: Finding, { history }: RunData, node?: string) {
  if (anomaly === "lost-write" && blame)
    return [blame.acknowledged, blame.lastSeen ?? [], blame.contradicted].flat();
  const exit = notedLines(history)
    .filter(({ note }) => note.note === "incident" && note.kind === "exited" && !note.cause)
    .find(({ note }) => "node" in note && note.node === (node ?? note.node));
  return anomaly === "exit" && exit ? [exit.op.index] : ops;
}

/** The reads that only show the order of a cycle's writes may come much later than the cycle. */
function withoutWitnesses(finding: ReportFinding): ReportFinding {
  const { edges = [], nodes = [] } = finding.graph ?? {};
  const members = nodes.filter(({ name }) => edges.some((it) => it.from === name));
  const operations = finding.operations.filter(({ invoke }) =>
    members.some((it) => it.index === invoke.index),
  );
  return operations.length > 0 ? { ...finding, operations } : finding;
}

/** The last thing in this time that a simulated socket did, and that a program may not expect. */
function socketSteps({ history }: RunData, fromNs: number, untilNs: number): readonly Step[] {
  const { socketRemarks = [] } = harnessNotes(history).find((it) => it.note === "finished") ?? {};
  const last = socketRemarks.findLast(({ atNs }) => fromNs <= atNs && atNs <= untilNs);
  return last ? [stepAt(Math.max(0, last.atNs), last.node, last.text, "program")] : [];
}

function byTime(a: Step, b: Step): number {
  return a.atUs - b.atUs;
}

/** See `toldEpisodes`. A failure that names no line began after the last successful operation. */
function momentsOf(finding: ReportFinding, { blame }: Finding, { history }: RunData) {
  const { checker, nemesisOps, operations, placement } = finding;
  const ordinary = operations.filter(({ invoke }) => invoke.index < finalPhaseIndex(history));
  const stuck = operations.filter(({ invoke }) => invoke.index === placement?.stuck);
  // An operation that timed out ended long after its effect.
  const results = (stuck.length > 0 ? stuck : operations).map(({ completion, invoke }) =>
    completion && wasExecuted(completion) ? completion : invoke,
  );
  const [wrong] = [...results, ...nemesisOps].sort((a, b) => b.index - a.index);
  // A watch or a session may have begun long before the write that it got wrong.
  const first = ordinary.find(({ invoke }) => isWrite(invoke)) ?? ordinary[0];
  const good =
    (blame && history.opWithIndex(blame.lastSeen ?? blame.acknowledged)) ??
    nemesisOps[0] ??
    (first ?? history.operations.findLast((it) => it.completion?.type === "ok"))?.invoke;
  const isRevealed = checker === "audit" || (wrong?.index ?? 0) > finalPhaseIndex(history);
  const wrongNs = isRevealed && ordinary.length > 0 ? null : (wrong?.time ?? history.endNs);
  // Replicas are compared after each episode, so the last one made them differ, however old the write is.
  const diverged = notedLines(history).find(({ note }) => note.note === "diverged")?.op;
  return {
    goodNs: good?.time ?? 0,
    wrongNs: checker === "audit" && diverged ? diverged.time : wrongNs,
  };
}

function withLeaders(steps: readonly Step[], { history }: RunData): readonly Step[] {
  const terms = leaderTerms(history);
  return steps.map((step) => {
    const atNs = step.atUs * NS_PER_US;
    const begun = terms.filter(({ fromNs }) => fromNs <= atNs);
    const leaders = begun.flatMap(({ nodes, toNs }) => ((toNs ?? Infinity) > atNs ? nodes : []));
    const isKnown = begun.length > 0 && terms.some(({ toNs }) => (toNs ?? 0) >= atNs);
    return isKnown ? { ...step, leaders } : step;
  });
}
