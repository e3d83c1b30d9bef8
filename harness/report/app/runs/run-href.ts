import type { RunEntry } from "../../../core/verdicts/run-entry.ts";

/** The URL of a run's report, or of its live view if the index is served. Null if there is neither. */
export function hrefOf({ path, state, hasReport }: RunEntry): string | null {
  const folder = path.split("/").map(encodeURIComponent).join("/");
  if (hasReport) return `${folder}/report.html`;
  const isServed = document.documentElement.dataset.live !== undefined;
  return isServed && (state === "running" || state === "stopped") ? `${folder}/live` : null;
}
