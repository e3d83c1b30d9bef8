import type { Driver } from "../cluster/driver.ts";
import { displayFaultName } from "../core/faults/fault-types.ts";
import type { History } from "../core/history/history.ts";
import type { Plan } from "../core/plans/plan.ts";
import { countOf } from "../core/text/numbers.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { runCase } from "../hunt/run-case.ts";
import { listedFaultText } from "../nemesis/aim/fault-list.ts";
import type { Case } from "../run/case.ts";
import type { RunFlags } from "../run/plan/run-request.ts";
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
  const progress = startProgress(process.stderr);
  const interrupts = listenForInterrupts(progress.printStatus);
  try {
    progress.printStatus(introduction(plan));
    printSkippedFaults(plan, progress.printStatus);
    const observers = { ...progress, log: progress.printStatus, interrupt: interrupts.signal };
    const { data, folder } = await runCase(testCase, driver, flags, observers);
    progress.stop();
    if (!flags.json) printSummary(data, folder);
    printProblems(data.verdict);
    const code = exitCodeOf(data.verdict);
    const { aborted } = interrupts.signal;
    return {
      verdict: data.verdict,
      history: data.history,
      code: aborted ? worstExitCode([130, code]) : code,
    };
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
