import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { History } from "../core/history/history.ts";
import type { Plan } from "../core/plans/plan.ts";
import { HistoryWriter } from "../history/histories.ts";
import type { RunData } from "../report/run-data.ts";
import { type Story, storyOf, TERMINAL_STORY_ROWS } from "../report/stories.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder, type RunFolder } from "../run/folder/run-folder.ts";
import { plantedBugDetection } from "./detection/planted-bugs.ts";
import { groupOf } from "./fingerprint.ts";
import { afterControlRun } from "./independent-seeds/control-run.ts";
import { unprovokedErrors } from "./independent-seeds/unprovoked-errors.ts";
import { simulate, traceWithSources } from "./simulate.ts";
import { caseFor, type Subject } from "./subject.ts";

export interface SavedRun {
  readonly plan: Plan;
  readonly history: History;
  /** Identifies the violation. Null if there is none. */
  readonly fingerprint: string | null;
  /** The name of the violation's group, which is at least as specific. */
  readonly group: string | null;
  readonly reason: string;
  readonly hash: string;
  /** The events that caused the violation. Null if there is none. */
  readonly story: Story | null;
  /** Errors from writing the run's files. */
  readonly problems: readonly string[];
  /** The run folder, relative to the working directory. */
  readonly folder: string;
  /** The path of the HTML report. Null if it could not be written. */
  readonly report: string | null;
}

/**
 * Simulates a plan and writes a complete run folder for it.
 * @param findsSources whether to repeat a failing run for its lines of code, which is wasted on a run that will be shrunk.
 * @throws HarnessError if the folder cannot be created.
 */
export async function saveRun(
  plan: Plan,
  out: string,
  subject: Subject,
  findsSources = true,
): Promise<SavedRun> {
  const { data, fingerprint, folder, hash } = await simulateAndSave(
    plan,
    out,
    subject,
    findsSources,
  );
  const story = storyOf(data, TERMINAL_STORY_ROWS);
  const { problems, reason } = data.verdict;
  const path = relative(process.cwd(), folder.path);
  const report = existsSync(folder.file("report.html")) ? join(path, "report.html") : null;
  return {
    plan,
    history: data.history,
    fingerprint,
    group: groupOf(data.verdict),
    reason,
    hash,
    story,
    problems,
    folder: path,
    report,
  };
}

/** A saved run without a violation, and the story of an operation that failed in it. */
export type SavedError = Pick<SavedRun, "folder" | "story">;

/** Saves a run in which an operation failed with this error while no fault was active. */
export async function saveError(
  error: string,
  plan: Plan,
  out: string,
  subject: Subject,
): Promise<SavedError> {
  const saved = await simulateAndSave(plan, out, subject);
  const { history, verdict } = saved.data;
  const folder = relative(process.cwd(), saved.folder.path);
  const row = unprovokedErrors(history, plan, subject.system).get(error);
  if (row === undefined) return { folder, story: null };
  const { completion, invoke } = history.operationAt(row);
  const ops = [invoke.index, (completion ?? invoke).index];
  // A story tells a finding, so the error poses as one. The stored verdict stays as it is.
  const errors = { valid: false, findings: [{ anomaly: "error", message: error, ops }] };
  const messages = await traceWithSources(plan, { subject }, saved.hash);
  const data = {
    ...saved.data,
    messages,
    verdict: { ...verdict, valid: false, checkers: { errors } },
  };
  return { folder, story: storyOf(data, TERMINAL_STORY_ROWS) };
}

/** Like `saveRun`, but returns all the data behind the report. */
export async function simulateAndSave(
  plan: Plan,
  out: string,
  subject: Subject,
  findsSources = true,
): Promise<Pick<SavedRun, "fingerprint" | "hash"> & { data: RunData; folder: RunFolder }> {
  // A Maelstrom program writes its logs during the run.
  const early = plan.binary && createRunFolder(out, plan);
  const options = { subject, trace: true, nodesPath: early?.nodesPath };
  const { fingerprint, hash, history, trace } = await simulate(plan, options);
  const folder = early ?? createRunFolder(out, plan);
  const writer = new HistoryWriter(folder.file("history.jsonl"));
  for (const op of history.ops) writer.append(op);
  writer.close();
  const unwritten = writer.problem === null ? [] : [writer.problem];
  const recorded = {
    problems: unwritten,
    withSources: findsSources ? traceWithSources.bind(null, plan, { subject }) : undefined,
    ...(trace?.isOfServices || plan.binary ? { messages: trace } : { trace }),
  };
  const testCase = await afterControlRun(caseFor(plan, subject), history, simulate);
  const rates = plantedBugDetection(folder, testCase);
  const data = await finish(folder, testCase, history, recorded, rates);
  return { data, fingerprint, folder, hash };
}
