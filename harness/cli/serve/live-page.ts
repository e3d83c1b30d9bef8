import { existsSync } from "node:fs";
import { relative } from "node:path";
import { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { momentText } from "../../core/text/numbers.ts";
import { readHistoryFile } from "../../history/histories.ts";
import { renderRun } from "../../report/report.ts";
import type { UncheckedState } from "../../report/run-data.ts";
import { uncheckedVerdict } from "../../run/analyze.ts";
import { listRunsAt } from "../../run/folder/list-runs.ts";
import {
  openRunFolder,
  type RunFolder,
  readNodeLogTails,
  readPlan,
} from "../../run/folder/run-folder.ts";
import { cachedByCost } from "./cached-by-cost.ts";
import { HTML, notFound, type PageResponse } from "./response.ts";
import { insideOf } from "./run-file.ts";

const LOG_TAIL_BYTES = 8 * 1024;

/** Cached, because browsers poll every two seconds and an hour of history takes several seconds to render. */
const runningPage = cachedByCost((path) => pageOf(openRunFolder(path), "running"));

/**
 * Renders the history so far of a run that has no verdict, with the same state (running or stopped) as in the list of
 * runs. Redirects to the report or verdict once there is one.
 */
export function livePage(results: string, path: string, nowMs: number): PageResponse {
  const real = insideOf(results, path);
  if (real === null) return notFound();
  const folder = openRunFolder(real);
  if (!existsSync(folder.file("plan.json"))) return notFound();
  for (const location of ["report.html", "verdict.json"] as const)
    if (existsSync(folder.file(location)))
      return { status: 302, type: "text/plain", body: "", location };
  const [entry] = listRunsAt(results, [path], nowMs);
  const body = entry?.state === "running" ? runningPage(real) : pageOf(folder, "stopped");
  return { status: 200, type: HTML, body };
}

function pageOf(folder: RunFolder, state: UncheckedState): string {
  const plan = readPlan(folder);
  const file = folder.file("history.jsonl");
  const history = existsSync(file) ? readHistoryFile(file).history : new History([]);
  const reason =
    state === "running"
      ? "The history is checked when the run ends. This page shows what has been recorded so far."
      : `The run stopped without a verdict. ${whyStopped(history)}`;
  const data = {
    plan,
    history,
    trace: null,
    unchecked: state,
    nodeLogs: readNodeLogTails(folder, LOG_TAIL_BYTES),
    verdict: { ...uncheckedVerdict(history, plan, reason), interrupted: false },
    runFolder: relative(process.cwd(), folder.path),
  };
  return renderRun(data, state === "running" ? "live-html" : "html");
}

/** Infers from the history why the run stopped. */
function whyStopped(history: History): string {
  const notes = new Set(harnessNotes(history).map(({ note }) => note));
  const last = history.lineCount === 0 ? undefined : history.opAt(history.lineCount - 1);
  if (last === undefined)
    return "Faultline exited before the first operation, so nothing was recorded.";
  if (notes.has("finished"))
    return "The workload finished, but the checkers did not. If they are still running, reload this page later.";
  const when = `the history ends at ${momentText(last.time)}`;
  return notes.has("interrupted")
    ? `The run was interrupted, and Faultline exited before cleaning up: ${when}.`
    : `Faultline crashed or was killed during the run: ${when}.`;
}
