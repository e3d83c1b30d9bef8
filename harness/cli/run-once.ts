import { displayFaultName } from "../api/compat/old-names.ts";
import { UsageError } from "../core/errors.ts";
import type { History } from "../core/history/history.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { plantedBugDetection } from "../hunt/detection/planted-bugs.ts";
import { listedFaultText } from "../nemesis/aim/fault-list.ts";
import { countOf } from "../report/text/numbers.ts";
import type { Case } from "../run/case.ts";
import type { Driver } from "../run/drivers/driver.ts";
import { execute } from "../run/execute.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder } from "../run/folder/run-folder.ts";
import { logMessages } from "../run/log-messages.ts";
import { followStderr } from "../run/logs/follow-files.ts";
import { openTelemetry } from "../run/open-telemetry.ts";
import type { RunFlags } from "../run/plan/run-request.ts";
import { serverNotes } from "../run/server-notes.ts";
import { type ExitCode, exitCodeOf, worstExitCode } from "./exit-code.ts";
import { listenForInterrupts } from "./interrupts.ts";
import { printProblems, printSummary } from "./print-summary.ts";
import { startProgress } from "./progress.ts";

export interface Run {
  readonly code: ExitCode;
  readonly history: History;
  readonly verdict: VerdictDocument;
}

/** Executes one run: shows progress, writes the run folder and prints the summary. */
export async function runOnce(
  testCase: Case,
  driver: Driver,
  flags: Pick<RunFlags, "json" | "out"> & Partial<RunFlags>,
): Promise<Run> {
  const { plan } = testCase;
  const folder = createRunFolder(flags.out, plan);
  const progress = startProgress(process.stderr);
  const interrupts = listenForInterrupts(progress.printStatus);
  const unfollow = flags.logStderr
    ? followStderr(folder.nodesPath, plan.nodes, progress.printStatus)
    : () => {};
  const messageLog = logMessages(flags, process.stderr, progress.printStatus);
  const telemetry = flags.telemetry ? await openTelemetry(plan) : null;
  try {
    progress.printStatus(introduction(plan));
    for (const note of serverNotes(testCase)) progress.printStatus(note);
    if (telemetry) progress.printStatus(`Trace ${telemetry.traceId}`);
    printSkippedFaults(plan, progress.printStatus);
    const { history, messages, problems } = await execute({
      testCase,
      driver,
      folder,
      interrupt: interrupts.signal,
      onOp: progress.onOp,
      onPhase: progress.onPhase,
      log: progress.printStatus,
      messageObserver: messageLog?.messageObserver,
      telemetry,
    }).finally(unfollow);
    messageLog?.end();
    progress.onPhase("checking");
    const rates = plantedBugDetection(folder, testCase);
    const data = await finish(folder, testCase, history, { problems, messages }, rates);
    const unsent = await telemetry?.end(data.verdict, history);
    if (unsent) progress.printStatus(`Could not send telemetry: ${unsent}`);
    progress.stop();
    if (!flags.json) printSummary(data, folder);
    printProblems(data.verdict);
    const code = exitCodeOf(data.verdict);
    const { aborted } = interrupts.signal;
    return { verdict: data.verdict, history, code: aborted ? worstExitCode([130, code]) : code };
  } catch (thrown) {
    // The run never started (for example, the program does not exist), so remove its folder.
    if (thrown instanceof UsageError) folder.discard();
    throw thrown;
  } finally {
    progress.stop();
    interrupts.stop();
  }
}

export function printSkippedFaults(
  { leftOutFaults }: Pick<Plan, "leftOutFaults">,
  printStatus: (message: string) => void,
): void {
  for (const { fault, why } of leftOutFaults)
    printStatus(`Skipped fault: ${displayFaultName(fault)} (${why}).`);
}

/** The faults as the user would write them, with their targets and durations. */
function faultNames({ aimedFaults = [], faults }: Plan): readonly string[] {
  return faults.flatMap((name) => {
    const aims = aimedFaults.filter(({ fault }) => fault === name);
    const fault = displayFaultName(name);
    return aims.length === 0 ? fault : aims.map((aim) => listedFaultText({ ...aim, fault }));
  });
}

function introduction(plan: Plan): string {
  const faults = plan.faults.length === 0 ? "no faults" : faultNames(plan).join(", ");
  const bugs = plan.bugs.length === 0 ? "" : `, planted: ${plan.bugs.join(", ")}`;
  const size = `${countOf(plan.nodes.length, "node")}, ${countOf(plan.concurrency, "client")}`;
  const seconds = plan.timeLimitMs / 1_000;
  return `${plan.system} / ${plan.workload}: ${size}, ${seconds} s, ${faults}${bugs}, seed ${plan.seed}`;
}
