import type { JobResult } from "../../core/suites/job-result.ts";

/** Returns the link to a run's report, given the run's folder relative to the page. */
export function reportHref(folder: string): string {
  return `${folder.split("/").map(encodeURIComponent).join("/")}/report.html`;
}

/** Returns the link to a hunt's page, or to the report of a job's last run. */
export function jobHref(result: JobResult | undefined): string | null {
  if (result?.page) return encodeURI(result.page);
  return result?.folder ? reportHref(result.folder) : null;
}
