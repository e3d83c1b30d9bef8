// The entry for rendering a suite run: as the files of its folder, for the terminal, and for GitHub Actions.

import type { SuiteRunResult, Trend } from "../core/suites/suite-run-result.ts";
import { renderSuiteJunit } from "./suite/render-junit.ts";
import { renderTrendPage } from "./suite/trend-page.tsx";

export { annotations, renderSuiteSummary } from "./suite/render-github.ts";
export { renderSuiteText } from "./suite/render-text.ts";
export { RUNS_PAGE } from "./suite/suite-headline.tsx";

/** The reports in a suite's folder, by file name. */
export function suiteReportFiles(run: SuiteRunResult, trend: Trend): Record<string, string> {
  return { "junit.xml": renderSuiteJunit(run), "index.html": renderTrendPage(run, trend) };
}
