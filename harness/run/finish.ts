import { existsSync } from "node:fs";
import { relative, resolve } from "node:path";
import { WORKLOADS } from "../../workloads/registry.ts";
import { messageOf } from "../core/errors.ts";
import { appendTo, writeWhole } from "../core/files/files.ts";
import type { History } from "../core/history/history.ts";
import type { Trace } from "../core/history/trace.ts";
import { groupOfProcess } from "../core/plans/client-groups.ts";
import { hasRealPrograms, type Plan } from "../core/plans/plan.ts";
import { asJson } from "../core/text/as-json.ts";
import { failuresIn } from "../core/verdicts/named-failure.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { renderRun } from "../report/report.ts";
import type { RunData } from "../report/run-data.ts";
import { traitsOf } from "../system/node-traits.ts";
import { isOnlyHere } from "../system/registry.ts";
import { analyze } from "./analyze.ts";
import { saveSecretPlaces } from "./bundle/secret-places.ts";
import { type Case, SEED_VARIABLE } from "./case.ts";
import { packMessages, readMessages } from "./folder/messages-file.ts";
import { writeNodeOutput, writeStacks } from "./folder/node-output.ts";
import {
  moveRun,
  namedAfter,
  type RunFile,
  type RunFolder,
  readNodeLogTails,
  runPath,
} from "./folder/run-folder.ts";
import { saveDefinition, systemFactsOf } from "./folder/system-facts.ts";
import { readTimedLines } from "./logs/timed-lines.ts";
import { stuckNodesOf } from "./stuck/stuck-nodes.ts";

export const LOG_TAIL_BYTES = 32 * 1024;

/** What a run that has just ended provides in addition to its history. */
export interface Recorded {
  /** Errors that left the history file incomplete. */
  readonly problems: readonly string[];
  readonly trace?: Trace | null;
  readonly messages?: Trace | null;
  /** Repeats a simulated run for a detailed trace, and for the stacks of stuck nodes. Called only for a failure. */
  readonly withSources?:
    | ((hash: string | null, stuckNodes: readonly string[]) => Promise<Trace | null>)
    | undefined;
}

/**
 * Checks a run's history, writes the verdict and reports to its folder, and returns them. Write errors are added to the
 * verdict's problems. INVALID stands regardless, but a newly `recorded` VALID run becomes UNKNOWN, because it cannot be
 * rechecked. A new run of several workloads on real nodes then moves to the folder of the workload that failed.
 */
export async function finish(
  folder: RunFolder,
  testCase: Case,
  history: History,
  recorded: Recorded | null = null,
  plantedBugs: RunData["plantedBugs"] = [],
): Promise<RunData> {
  const verdict = await analyze(history, testCase);
  const explained = recorded && (await explanationOf(verdict, history, testCase.plan, recorded));
  const uncopied = recorded === null ? [] : errorsOf(() => saveDefinition(folder, testCase));
  const unlogged = [
    ...(recorded?.messages?.isOfServices ? writeNodeOutput(folder, recorded.messages) : []),
    ...writeStacks(folder, explained?.stacks ?? []),
  ];
  const unplaced = recorded === null ? [] : errorsOf(() => saveSecretPlaces(folder, testCase));
  const [failed] = Object.values(verdict.checkers)
    .flatMap((result) => (result.valid === false ? failuresIn(result).flatMap((it) => it.ops) : []))
    .map((index) => history.opWithIndex(index)?.process)
    .flatMap((it) => (typeof it === "number" && groupOfProcess(testCase.plan, it)?.workload) || []);
  const plan = namedAfter(testCase.plan, recorded && verdict.driver !== "sim" ? failed : undefined);
  const isMoved = plan !== testCase.plan;
  const path = isMoved ? runPath(resolve(folder.path, "../.."), plan) : folder.path;
  const checked: RunData = {
    plan,
    verdict: { ...verdict, workload: failed ?? verdict.workload, reproduce: plan.reproduce },
    history,
    trace: recorded?.trace ?? null,
    messages: recorded === null ? readMessages(folder) : (explained ?? recorded.messages ?? null),
    nodeLogs: readNodeLogTails(folder, LOG_TAIL_BYTES),
    logLines: readTimedLines(folder),
    runFolder: relative(process.cwd(), path),
    plantedBugs,
    system: systemFactsOf(folder, testCase),
    replay: replayOf(testCase),
  };
  const unwritten = [
    ...(recorded?.problems ?? []),
    ...unlogged,
    ...uncopied,
    ...unplaced,
    ...writeFiles(folder, checked),
  ];
  let data = checked;
  if (unwritten.length > 0) {
    data = withUnwritten(checked, unwritten, recorded !== null);
    // Write again, so that any file that still fits reports the errors.
    writeFiles(folder, data);
  }
  try {
    // Until now, a hunt must find the history in its planned place, in case this process dies.
    if (isMoved) moveRun(folder, plan);
    writeGithubSummary(data);
    return data;
  } catch (thrown) {
    const runFolder = relative(process.cwd(), existsSync(path) ? path : folder.path);
    return withUnwritten({ ...data, runFolder }, [messageOf(thrown)], false);
  }
}

async function explanationOf(
  verdict: VerdictDocument,
  history: History,
  plan: Plan,
  { messages, withSources }: Recorded,
): Promise<Trace | null | undefined> {
  const isStepped = plan.driver === "sim" && hasRealPrograms(plan);
  const stuck = isStepped ? stuckNodesOf(verdict, history, plan) : [];
  // For real programs, an exit is a named doubt.
  const hasFailed = verdict.valid === false || (isStepped && verdict.doubts?.some((it) => it.name));
  const lacksDetail = hasFailed && messages?.isOfServices && !messages.frames;
  return lacksDetail || stuck.length > 0 ? withSources?.(verdict.hash, stuck) : null;
}

/** `faultline replay` finds systems and workloads by name, so it cannot repeat what only a test defines. */
function replayOf({
  definedFaults = [],
  plan,
  system,
  workload,
}: Case): NonNullable<RunData["replay"]> {
  const { binary, replaysInSimulator } = traitsOf(system);
  const hasSystem = binary !== null || plan.service !== undefined || !isOnlyHere(system);
  const isInTest = plan.reproduce.startsWith(`${SEED_VARIABLE}=`);
  const hasWorkload = !isInTest || WORKLOADS.includes(workload);
  if (!hasSystem || !hasWorkload || definedFaults.length > 0) return "impossible";
  return replaysInSimulator || plan.driver === "sim" ? "simulated" : "same-driver";
}

function writeGithubSummary(data: RunData): void {
  const file = process.env.GITHUB_STEP_SUMMARY;
  if (file) appendTo(file, renderRun(data, "markdown"));
}

/** @returns the error for each file that could not be written. */
function writeFiles(folder: RunFolder, data: RunData): readonly string[] {
  const { messages } = data;
  const files: Partial<Record<RunFile, () => string | Buffer>> = {
    ...(messages && { "messages.json.gz": () => packMessages(messages) }),
    "report.html": () => renderRun(data, "html"),
    "junit.xml": () => renderRun(data, "junit"),
    "verdict.json": () => asJson(data.verdict),
  };
  return Object.entries(files).flatMap(([name, render]) =>
    errorsOf(() => writeWhole(folder.file(name as RunFile), render())),
  );
}

function errorsOf(write: () => void): readonly string[] {
  try {
    write();
    return [];
  } catch (thrown) {
    return [messageOf(thrown)];
  }
}

function withUnwritten(data: RunData, unwritten: readonly string[], isNew: boolean): RunData {
  const { problems, reason, valid } = data.verdict;
  const outcome =
    isNew && valid === true
      ? {
          valid: "unknown" as const,
          reason: `The run folder is incomplete: ${unwritten[0]}. ${reason}`,
        }
      : { valid, reason };
  return {
    ...data,
    verdict: { ...data.verdict, ...outcome, problems: [...problems, ...unwritten] },
  };
}
