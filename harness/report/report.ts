// The entry for rendering runs and hunts. A renderer turns a `RunData` into text, and writes no file.
// Stories of failures are in stories.ts, and suite runs in suite-report.ts.

import { renderGithubSummary } from "./github-summary.ts";
import { renderHtmlReport } from "./html-report.tsx";
import { renderJunit } from "./junit.ts";
import type { RunData } from "./run-data.ts";

export { READ_BEFORE_SHARING, renderBugReport } from "./bug-report.ts";
export type { CodePage, Listing } from "./hunt/code-section.tsx";
export { renderHunt } from "./hunt/hunt-page.tsx";
export { renderRunsPage } from "./runs/runs-page.tsx";
export { renderTerminalSummary } from "./terminal/terminal-summary.ts";

const RENDERERS = {
  html: renderHtmlReport,
  /** The page polls its server for newer versions. */
  "live-html": (data: RunData) => renderHtmlReport(data, { isLive: true }),
  junit: renderJunit,
  markdown: renderGithubSummary,
};

/** A run as one document. */
export function renderRun(data: RunData, format: keyof typeof RENDERERS): string {
  return RENDERERS[format](data);
}
