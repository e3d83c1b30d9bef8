import { renderToString } from "preact-render-to-string";
import { faultBands } from "../core/faults/fault-bands.ts";
import { displayFaultName } from "../core/faults/fault-types.ts";
import { type FaultWindow, faultWindows } from "../core/faults/faults.ts";
import { overloadIn } from "../core/history/notes.ts";
import { hasRealPrograms } from "../core/plans/plan.ts";
import { oneLine, showHidden } from "../core/text/visible.ts";
import { CausesSection } from "./causal/causes-section.tsx";
import { MessagesSection } from "./causal/messages-section.tsx";
import { faultExposures } from "./facts/exposure.ts";
import { headlineOf } from "./facts/headline.ts";
import { leaderTerms } from "./facts/leader-terms.ts";
import { type ReportFinding, reportFindingsOf } from "./facts/report-findings.ts";
import { CheckersSection } from "./html/checkers-section.tsx";
import { CounterexampleSection } from "./html/counterexample-section.tsx";
import { CoverageSection } from "./html/coverage-section.tsx";
import { htmlDocument, type PageOptions } from "./html/document.ts";
import { ExplorerSection } from "./html/explorer-section.tsx";
import { FaultLogSection } from "./html/fault-log-section.tsx";
import { HeadlineSection } from "./html/headline-section.tsx";
import { IncidentsSection } from "./html/incidents-section.tsx";
import { LogsSection } from "./html/logs-section.tsx";
import { MeasurementsSection, measurementsOf } from "./html/measurements-section.tsx";
import { PlanSection } from "./html/plan-section.tsx";
import { ReproduceSection } from "./html/reproduce-section.tsx";
import { SystemSection } from "./html/system-section.tsx";
import { pageBlocks } from "./page/page-blocks.ts";
import type { RunData } from "./run-data.ts";
import { serverStories } from "./story/server-story.ts";
import { StacksSection } from "./story/stacks-section.tsx";
import { type Story, storyOf } from "./story/story.ts";
import { STORY_ROWS, StorySection } from "./story/story-section.tsx";

/**
 * Renders report.html, a self-contained file. The verdict, counterexample and commands work without JavaScript. Output
 * of the system under test is escaped and truncated, and its hidden characters are made visible.
 */
export function renderHtmlReport(data: RunData, options: PageOptions = {}): string {
  const { verdict, history } = data;
  const { word } = headlineOf(verdict.valid, data.unchecked);
  const title = `${word} · ${verdict.system} / ${verdict.workload} · seed ${verdict.seed}`;
  const windows = [...overloadBands(data), ...faultBands(history, verdict.driver)].map((it) => ({
    ...it,
    fault: displayFaultName(it.fault),
  }));
  const stories = storiesOf(data);
  const story = stories[0]?.[1];
  const isTold = ({ steps }: ReportFinding) => Number(`${steps}` === `${story?.finding?.steps}`);
  const findings = reportFindingsOf(data).toSorted((a, b) => isTold(b) - isTold(a));
  const isFirst = story !== undefined && isStoryFirst(data, story, findings[0]);
  const bands = [...leaderTerms(history), ...windows];
  const body = renderToString(
    <Report data={data} findings={findings} isFirst={isFirst} stories={stories} windows={bands} />,
  );
  const opening = isFirst ? story.spanNs : undefined;
  const blocks = history.columns.count === 0 ? "" : pageBlocks(data, findings, windows, opening);
  const titleElement = renderToString(<title>{oneLine(title, 200)}</title>);
  return htmlDocument(showHidden(titleElement), showHidden(body), blocks, options);
}

/** Diagrams show an overload in the same way as a fault. */
function overloadBands({ history }: RunData): readonly FaultWindow[] {
  const overload = overloadIn(history);
  if (overload === null) return [];
  const { factor, fromNs, toNs } = overload;
  const description = `${factor} times the usual rate of requests`;
  return [{ fault: "overload", target: "clients", description, nodes: [], fromNs, toNs }];
}

interface ReportProps {
  readonly data: RunData;
  readonly findings: readonly ReportFinding[];
  readonly windows: readonly FaultWindow[];
  readonly stories: ReturnType<typeof serverStories>;
  /** Whether the page opens with the first story. */
  readonly isFirst: boolean;
}

function Report({ data, findings, isFirst, stories, windows }: ReportProps) {
  const exposures = faultExposures(data, faultWindows(data.history));
  const isInvalid = data.verdict.valid === false;
  const isCoverageLast = isInvalid || data.unchecked !== undefined;
  const storySection = stories.map(([failure, story], at) => (
    <StorySection
      key={failure}
      id={`story${at || ""}`}
      title={stories.length > 1 ? `Story of ${failure}` : "Story"}
      story={story}
      bands={isFirst ? windows : null}
    />
  ));
  const coverage = <CoverageSection data={data} exposures={exposures} />;
  return (
    <main>
      <HeadlineSection data={data} findings={findings} />
      <Contents data={data} findings={findings} isFirst={isFirst} stories={stories} />
      {isFirst && storySection}
      {isCoverageLast ? null : coverage}
      <CounterexampleSection findings={findings} windows={windows} invalid={isInvalid} />
      {!isFirst && storySection}
      {data.messages?.stacks && <StacksSection all={data.messages.stacks} />}
      <MeasurementsSection data={data} />
      <ExplorerSection data={data} />
      {data.trace && isInvalid ? <CausesSection data={data} trace={data.trace} /> : null}
      {data.messages ? <MessagesSection data={data} messages={data.messages} /> : null}
      <ReproduceSection data={data} />
      <SystemSection data={data} />
      {isCoverageLast ? coverage : null}
      <CheckersSection data={data} />
      <FaultLogSection data={data} />
      <IncidentsSection data={data} />
      <LogsSection data={data} />
      <PlanSection data={data} />
      <Hatch />
    </main>
  );
}

function storiesOf(data: RunData): ReturnType<typeof serverStories> {
  if (data.plan ? hasRealPrograms(data.plan) : data.logLines?.length) return serverStories(data);
  const story = data.plan && storyOf(data, STORY_ROWS);
  return story ? [["", story]] : [];
}

/** In a long run without lines of code, the counterexample says more, unless it lacks the operations and faults behind it. */
function isStoryFirst({ messages, plan, trace }: RunData, story: Story, finding?: ReportFinding) {
  if (story.steps.some(({ kind }) => kind === "episode")) return true;
  const isOfEffects = Boolean(finding?.nemesisOps.length) || finding?.checker === "final-check";
  return Boolean(plan?.schedule ?? messages?.frames) || (trace === null && isOfEffects);
}

/** The table of contents, in page order. The verdict determines which section comes first. */
function Contents({ data, findings, isFirst, stories }: Omit<ReportProps, "windows">) {
  const story = ["story", "Story"] as const;
  const coverage = ["effort", "Test coverage"] as const;
  const isInvalid = data.verdict.valid === false;
  const isCoverageLast = isInvalid || data.unchecked !== undefined;
  const hasFinding = findings.length > 0 || isInvalid;
  const sections: readonly (readonly [string, string])[] = [
    ...(isFirst ? [story] : []),
    ...(isCoverageLast ? [] : [coverage]),
    ...(hasFinding ? [["proof", isInvalid ? "Counterexample" : "Findings"] as const] : []),
    ...(!isFirst && stories.length > 0 ? [story] : []),
    ...(data.messages?.stacks ? [["stacks", "Stacks"] as const] : []),
    ...(measurementsOf(data).length > 0 ? [["measurements", "Measurements"] as const] : []),
    ["timeline", "Timeline"],
    ...(data.trace && isInvalid ? [["causes", "Causal trace"] as const] : []),
    ...(data.messages ? [["messages", "Messages"] as const] : []),
    ["reproduce", "Reproduce"],
    ...(data.plan && data.system ? [["system", "System"] as const] : []),
    ...(isCoverageLast ? [coverage] : []),
    ["checkers", "Checkers"],
    ["faults", "Fault log"],
    ["incidents", "Incidents"],
    ["logs", "Node logs"],
    ["plan", "Plan"],
  ];
  return (
    <nav aria-label="Contents">
      <ul class="contents">
        {sections.map(([id, name]) => (
          <li key={id}>
            <a href={`#${id}`}>{name}</a>
          </li>
        ))}
      </ul>
    </nav>
  );
}

/** The hatch pattern for failed operations in all diagrams, so that they differ by more than color. */
function Hatch() {
  return (
    <svg width="0" height="0" aria-hidden="true" class="defs">
      <defs>
        <pattern
          id="hatch"
          width="5"
          height="5"
          patternUnits="userSpaceOnUse"
          patternTransform="rotate(45)"
        >
          <rect class="hatch-ground" width="5" height="5" />
          <rect class="hatch-line" width="2" height="5" />
        </pattern>
      </defs>
    </svg>
  );
}
