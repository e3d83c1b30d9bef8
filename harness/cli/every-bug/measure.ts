import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Driver } from "../../cluster/driver.ts";
import { asJson } from "../../core/text/as-json.ts";
import { plural } from "../../core/values/plural.ts";
import { untilQuiet } from "../../hunt/detection/quiet-machine.ts";
import { ratesOf } from "../../hunt/detection/rates.ts";
import { detectionTable } from "../../hunt/detection/table.ts";
import { type TrialTask, trialQueue } from "../../hunt/detection/trial-queue.ts";
import { appendTrial, readTrials, type Trial, trialsFileIn } from "../../hunt/detection/trials.ts";
import { packageVersion } from "../../node/compiled-entry.ts";
import type { RunFlags } from "../../run/plan/run-request.ts";
import type { System } from "../../system/system.ts";
import type { ExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import type { MeasureFlags } from "./measure-flags.ts";
import { liveTrials, simulatedTrials, type TrialResult, type TrialRunner } from "./trial-runner.ts";

const FIRST_SEED = 1;

interface Tested {
  readonly system: System;
  readonly driver: Driver;
}

/**
 * Runs the system --test-count times with each planted bug and prints the detection rates. Each result is saved as soon
 * as its run ends. The folders of runs that missed the bug are deleted.
 */
export async function measureDetection(
  flags: RunFlags,
  { driver, system: tested }: Tested,
  measure: MeasureFlags,
): Promise<ExitCode> {
  const { bugs, name: system } = tested;
  const file = trialsFileIn(flags.out);
  const earlier = readTrials(file).filter((trial) => trial.system === system);
  const last = measure.resume ? earlier.at(-1)?.series : undefined;
  const series = last ?? new Date().toISOString();
  const trials = earlier.filter((trial) => trial.series === series);
  const queue = [...trialQueue(flags, flags.seed ?? FIRST_SEED, tested, driver, trials)];
  const total = trials.length + queue.length;
  const jobs = measure.jobs ?? availableParallelism();
  printStatus(`${system}: ${bugs.length} bugs, ${total} runs, ${jobs} at a time`);
  const interrupts = listenForInterrupts(printStatus, "Stopping. Use --resume to continue.");
  const runnerOf = (): TrialRunner =>
    flags.on === "sim"
      ? simulatedTrials()
      : liveTrials(join(flags.out, "detection"), flags.config ?? "faultline.config.ts", series);
  const startedMs = performance.now();
  const isOver = (): boolean =>
    interrupts.signal.aborted ||
    (measure.budget !== undefined && performance.now() - startedMs >= 1_000 * measure.budget);
  const work = async (runner: TrialRunner): Promise<void> => {
    while (!isOver()) {
      // The simulator uses virtual time, so machine load does not affect it.
      if (flags.on !== "sim") await untilQuiet({ isOver, printStatus });
      const task = isOver() ? undefined : queue.shift();
      if (task === undefined) return;
      const result = await runner.run(task, interrupts.signal);
      if (interrupts.signal.aborted) return;
      const trial = trialOf(task, result, { series, system });
      appendTrial(file, trial);
      trials.push(trial);
      printStatus(`  ${trials.length}/${total} ${trial.outcome}: ${task.bug}, seed ${task.seed}`);
    }
  };
  const runners = Array.from({ length: jobs }, runnerOf);
  try {
    await Promise.all(runners.map(work));
  } finally {
    for (const runner of runners) runner.stop();
    interrupts.stop();
  }
  const order = bugs.map(({ name }) => name);
  const rates = ratesOf(trials.toSorted((a, b) => order.indexOf(a.bug) - order.indexOf(b.bug)));
  print(flags.json ? asJson(rates) : detectionTable(rates));
  if (queue.length > 0)
    printStatus(`${plural(queue.length, "run remains", "runs remain")}. Use --resume to continue.`);
  return interrupts.signal.aborted ? 130 : 0;
}

export function trialOf(
  { bug, conditions, seed }: TrialTask,
  result: TrialResult,
  { series, system }: Pick<Trial, "series" | "system">,
): Trial {
  return {
    schema: 1,
    series,
    system,
    bug,
    seed,
    conditions,
    ...result,
    finishedAt: new Date().toISOString(),
    version: packageVersion(),
  };
}
