import { type Case, caseOf } from "../run/case.ts";
import type { Driver } from "../run/drivers/driver.ts";
import { openDriver } from "../run/drivers/open-driver.ts";
import { execute } from "../run/execute.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder } from "../run/folder/run-folder.ts";
import { openTelemetry } from "../run/open-telemetry.ts";
import { ALL_CAPABILITIES, firstSeed, nodeCountOf, planOf } from "../run/plan/plan.ts";
import { isOnlyHere } from "../system/user-systems.ts";
import { testCommand } from "./command-to-repeat.ts";
import { type RunOptions, requestOf } from "./run-options.ts";
import { type RunResult, resultOf } from "./run-result.ts";

/**
 * Starts a cluster, lets clients use it while it is broken, and judges what they saw, as `faultline run` does.
 *
 * @throws UsageError for what cannot be run as asked, HarnessError where nodes do not start.
 */
export async function run(options: RunOptions): Promise<RunResult> {
  const { definedFaults, flags, system, workload } = await requestOf(options);
  // Mistakes are told before anything starts.
  const { settings } = planOf(flags, 0, new Date(), ALL_CAPABILITIES, system, workload);
  const driver = await openDriver(system, {
    settings,
    on: flags.on,
    nodeCount: nodeCountOf(flags, system),
    say: options.log ?? (() => {}),
  });
  const seed = firstSeed(flags);
  const drawn = planOf(flags, seed, new Date(), driver.abilities, system, workload);
  const isInTest = workload !== null || isOnlyHere(system);
  const plan = isInTest ? { ...drawn, reproduce: testCommand(seed) } : drawn;
  const testCase = { ...caseOf(plan, system, workload), definedFaults };
  return runOnNodes(testCase, driver, { ...options, out: flags.out, telemetry: flags.telemetry });
}

/** Plays it, and judges what came of it. */
export async function runOnNodes(
  testCase: Case,
  driver: Driver,
  options: Pick<RunOptions, "log" | "signal" | "telemetry"> & { readonly out: string },
): Promise<RunResult> {
  const { log = () => {}, out, signal } = options;
  const telemetry = options.telemetry ? await openTelemetry(testCase.plan) : null;
  if (telemetry) log(`Trace ${telemetry.traceId}`);
  const folder = createRunFolder(out, testCase.plan);
  const { history, messages, problems } = await execute({
    testCase,
    driver,
    folder,
    interrupt: signal ?? new AbortController().signal,
    onOp: () => {},
    onPhase: () => {},
    log,
    telemetry,
  }).catch((thrown) => {
    folder.discard();
    throw thrown;
  });
  const data = await finish(folder, testCase, history, { problems, messages });
  const unsent = await telemetry?.end(data.verdict, history);
  if (unsent) log(`Telemetry did not arrive: ${unsent}`);
  return resultOf(data, folder);
}
