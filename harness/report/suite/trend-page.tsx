import { renderToString } from "preact-render-to-string";
import type { SuiteRunResult, Trend } from "../../core/suites/suite-run-result.ts";
import { showHidden } from "../../core/text/visible.ts";
import { htmlDocument } from "../html/document.ts";
import { EffortSection } from "./effort-section.tsx";
import { JobsSection } from "./jobs-section.tsx";
import { verdictText } from "./labels.ts";
import { SuiteHeadline } from "./suite-headline.tsx";
import { ViolationsSection } from "./violations-section.tsx";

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
