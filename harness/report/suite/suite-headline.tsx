import type { SuiteRunResult } from "../../core/suites/suite-run-result.ts";
import { countText } from "../../core/text/numbers.ts";
import { Headline, LongText } from "../html/parts.tsx";
import { countsText, coverageText, type SuiteVerdict, suiteVerdictOf } from "./labels.ts";
import { jobHref } from "./report-href.ts";

/** The page that lists all runs, in the same folder as the trend page. */
export const RUNS_PAGE = "runs.html";
const MAX_OBJECTIONS = 20;
const LOOKS = {
  PASS: { tone: "valid", sign: "✓" },
  FAIL: { tone: "invalid", sign: "✗" },
  UNKNOWN: { tone: "unknown", sign: "?" },
  ERROR: { tone: "error", sign: "!" },
} as const satisfies Record<SuiteVerdict, object>;
/** The style of a pass in which some jobs did not run. Green is reserved for a complete pass. */
const PART = { tone: "none", sign: "◐" } as const;

interface SuiteHeadlineProps {
  readonly suiteRun: SuiteRunResult;
}

/** Shows how many jobs ran, the verdict, and any problems. */
export function SuiteHeadline({ suiteRun }: SuiteHeadlineProps) {
  const word = suiteVerdictOf(suiteRun);
  const coverage = coverageText(suiteRun);
  const isPart = word === "PASS" && coverage !== null;
  return (
    <Headline {...(isPart ? PART : LOOKS[word])}>
      <h1>
        {coverage === null ? null : `${coverage}. `}
        {word}: {suiteRun.suite}, run {suiteRun.runName}
      </h1>
      <p class="reason">{countsText(suiteRun)}.</p>
      {coverage === null ? null : (
        <p>The other jobs did not fit into the budget. The next suite run gives them priority.</p>
      )}
      <Objections suiteRun={suiteRun} />
      <p>
        <a href={RUNS_PAGE}>All runs</a>, with filters and comparisons.
      </p>
    </Headline>
  );
}

function Objections({ suiteRun: { cells, objections } }: SuiteHeadlineProps) {
  if (objections.length === 0) return null;
  const hrefOf = (id: string | null) =>
    jobHref(cells.find(({ task }) => task.id === id)?.line?.result);
  const more = objections.length - MAX_OBJECTIONS;
  return (
    <ul class="objections">
      {objections.slice(0, MAX_OBJECTIONS).map(({ cell, message }) => {
        const href = hrefOf(cell);
        const name = <b>{cell ?? "The suite"}</b>;
        return (
          <li key={`${cell}${message}`}>
            {href === null ? name : <a href={href}>{name}</a>}:{" "}
            <LongText text={message} chars={300} />
          </li>
        );
      })}
      {more > 0 ? <li>{countText(more)} more below.</li> : null}
    </ul>
  );
}
