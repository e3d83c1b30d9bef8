import { renderToString } from "preact-render-to-string";
import { showHidden } from "../core/text/visible.ts";
import { htmlDocument } from "../report/html/document.ts";
import type { SuiteRunResult } from "./evaluate-suite-run.ts";
import { verdictText } from "./labels.ts";
import { EffortSection } from "./page/effort-section.tsx";
import { JobsSection } from "./page/jobs-section.tsx";
import { SuiteHeadline } from "./page/suite-headline.tsx";
import { ViolationsSection } from "./page/violations-section.tsx";
import type { Trend } from "./trend.ts";

/** Renders a suite's index.html: the latest suite run, the history of each job, and every violation so far. */
export function renderTrendPage(suiteRun: SuiteRunResult, trend: Trend): string {
  const title = `${verdictText(suiteRun)} · ${suiteRun.suite} · run ${suiteRun.runName}`;
  const body = renderToString(
    <main>
      <SuiteHeadline suiteRun={suiteRun} />
      <EffortSection trend={trend} />
      <JobsSection suiteRun={suiteRun} trend={trend} />
      <ViolationsSection suiteRun={suiteRun} />
    </main>,
  );
  return htmlDocument(showHidden(renderToString(<title>{title}</title>)), showHidden(body), "");
}
