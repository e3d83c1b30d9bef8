import { episodesIn } from "../../core/faults/episodes.ts";
import { causeIn, outputIn } from "../../core/history/crash-cause.ts";
import { crashReportOf, exitSentence } from "../../core/history/crash-report.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { hasRealPrograms } from "../../core/plans/plan.ts";
import { countText } from "../../core/text/numbers.ts";
import { commandsOf } from "../facts/commands.ts";
import { type ReportFinding, reportFindingsOf } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { serverStories } from "../story/server-story.ts";
import { type Story, storyOf } from "../story/story.ts";
import { storyLines } from "../story/story-lines.ts";
import { type Line, type LineOptions, renderLines } from "../text/terminal-line.ts";
import { counterexampleLines } from "./counterexample-lines.ts";
import { effortLines } from "./coverage-lines.ts";
import { ladderLines } from "./model-lines.ts";
import { headLine, verdictLines } from "./verdict-lines.ts";

export interface TerminalOptions extends LineOptions {
  /** Path of the HTML report, as the user would type it. Default: no report line. */
  readonly reportPath?: string;
}

const MAX_ROWS = 25;
const STORY_ROWS = 10;

/**
 * The summary printed at the end of a run: verdict, counterexample, coverage, and the command to reproduce the run. The
 * command comes last so that it stays on screen. The result has at most 26 lines and no trailing newline. Its only
 * control characters are newlines and, with `color`, Faultline's own color codes.
 */
export function renderTerminalSummary(data: RunData, options: TerminalOptions): string {
  const findings = reportFindingsOf(data);
  const story = storyLinesOf(data, findings);
  const lines = [
    headLine(data),
    ...verdictLines(data, findings),
    ...(story.length > 0 ? story : counterexampleLines(data, findings)),
    ...ladderLines(data),
    ...measurementLines(data),
    ...effortLines(data),
    ...problemLines(data),
    ...commandLines(data, options),
  ];
  // The meaning of UNKNOWN must not push out the last row of a story, which says where a stuck node waits.
  const maxRows = MAX_ROWS + (data.verdict.unknownBecause && story.length > 0 ? 1 : 0);
  return renderLines(lines, options, maxRows).join("\n");
}

/** A counterexample of operations explains itself. A story is for what programs, mocks and faults did in between. */
function storyLinesOf(data: RunData, [finding]: readonly ReportFinding[]): readonly Line[] {
  if (data.plan && hasRealPrograms(data.plan) && data.verdict.valid === "unknown")
    return laidOut(headlineStory(data)).map((it) => ({ ...it, spare: true }));
  const isOfOperations = finding?.nemesisOps.length === 0 && finding.operations.length > 1;
  if (data.plan === null || finding?.graph || (isOfOperations && !data.messages?.frames)) return [];
  const hasEpisodes = hasRealPrograms(data.plan) && episodesIn(data.history).length > 0;
  const hasRemarks = harnessNotes(data.history).some((it) => "socketRemarks" in it);
  const told =
    (hasEpisodes || hasRemarks) && data.verdict.valid === false ? headlineStory(data) : null;
  return laidOut(told ?? storyOf(data, STORY_ROWS));
}

/** The story of the failure that the verdict's reason describes, and of no other. */
function headlineStory(data: RunData): Story | null {
  const { doubts, valid, violations } = data.verdict;
  const headline = valid === false ? violations?.[0] : doubts?.[0]?.name;
  if (headline === undefined) return null;
  return serverStories(data, STORY_ROWS).find(([name]) => name === headline)?.[1] ?? null;
}

function laidOut(story: Story | null): readonly Line[] {
  return storyLines(story).map((text) => ({ label: null, text, isLaidOut: true }));
}

function measurementLines({ verdict }: RunData): readonly Line[] {
  return Object.values(verdict.checkers)
    .flatMap(({ measurements = [] }) => measurements)
    .map(({ name, text }) => ({ label: name, text, rows: 3 }));
}

function problemLines({ verdict: { incidents, problems } }: RunData): readonly Line[] {
  const lines: Line[] = [];
  const [incident] = incidents;
  if (incident) {
    const text = `${countText(incidents.length)}, first: ${incident.node} ${incident.kind}: ${incidentText(incident.message)}`;
    lines.push({ label: "incidents", text, style: "yellow", rows: 2 });
  }
  const [problem] = problems;
  if (problem !== undefined)
    lines.push({
      label: "harness errors",
      text: `${countText(problems.length)}, first: ${problem}`,
      style: "yellow",
    });
  return lines;
}

/** The first line of an incident (what happened) and its cause, or else the end of the node's stderr. */
function incidentText(message: string): string {
  const lines = message.trim().split("\n");
  return lines.length === 1
    ? message
    : `${exitSentence(message)} … ${causeIn([...crashReportOf(message), ...outputIn(message)]) ?? lines.at(-1)?.trim()}`;
}

function commandLines(data: RunData, { reportPath }: TerminalOptions): readonly Line[] {
  const { reproduce } = commandsOf(data);
  return [
    ...(data.verdict.hash === null ? [] : [{ label: "hash", text: data.verdict.hash }]),
    ...(reportPath === undefined ? [] : [{ label: "report", text: reportPath, whole: true }]),
    { label: "reproduce", text: reproduce, style: "cyan", whole: true },
  ];
}
