import { plantedBugDetection } from "../hunt/detection/planted-bugs.ts";
import { assertDeterministic } from "../hunt/determinism.ts";
import { simulate } from "../hunt/simulate.ts";
import { type Case, caseOf } from "../run/case.ts";
import type { Driver } from "../run/drivers/driver.ts";
import { openDriver } from "../run/drivers/open-driver.ts";
import { execute } from "../run/execute.ts";
import { finish } from "../run/finish.ts";
import { createRunFolder } from "../run/folder/run-folder.ts";
import { assertCanLogMessages, logMessages } from "../run/log-messages.ts";
import { followStderr } from "../run/logs/follow-files.ts";
import { openTelemetry } from "../run/open-telemetry.ts";
import { ALL_CAPABILITIES, firstSeed, nodeCountOf, planOf } from "../run/plan/plan.ts";
import { serverNotes } from "../run/server-notes.ts";
import { isOnlyHere } from "../system/registry.ts";
import { type RunOptions, requestOf } from "./run-options.ts";
import { type RunResult, resultOf, testCommand } from "./run-result.ts";

/**
 * Starts a cluster, runs a workload while injecting faults, and checks the history, like `faultline run`.
 * @returns with `testCount`, the first invalid run, or else the first inconclusive one, or else the last one.
 * @throws UsageError for invalid options, or HarnessError if the nodes fail to start.
 */
export async function run(options: RunOptions): Promise<RunResult> {
  const { definedFaults, flags, system, workload } = await requestOf(options);
  assertCanLogMessages(flags);
  // Planning first reports invalid options before anything starts.
  const { settings } = planOf(flags, 0, new Date(), ALL_CAPABILITIES, system, workload);
  const driver = await openDriver(system, {
    settings,
    on: flags.on,
    context: flags.context,
    registry: flags.registry,
    nodeCount: nodeCountOf(flags, system),
    printStatus: options.log ?? (() => {}),
  });
  const isInTest = workload !== null || isOnlyHere(system);
  const runSeed = async (seed: number): Promise<RunResult> => {
    const planned = planOf(flags, seed, new Date(), driver.capabilities, system, workload);
    const plan = isInTest ? { ...planned, reproduce: testCommand(seed) } : planned;
    if (flags.checkDeterminism) {
      const message = await assertDeterministic(plan, simulate, {
        definedFaults,
        system,
        workload,
      });
      options.log?.(message);
    }
    const testCase = { ...caseOf(plan, system, workload), definedFaults };
    return runOnNodes(testCase, driver, { ...options, out: flags.out, telemetry: flags.telemetry });
  };
  const seed = firstSeed(flags);
  let worst = await runSeed(seed);
  for (let test = 1; test < flags.testCount; test++) {
    if (worst.valid === false || options.signal?.aborted) break;
    const next = await runSeed(seed + test);
    if (worst.valid === true || next.valid === false) worst = next;
  }
  return worst;
}

/** Executes a planned run on real nodes and checks its history. */
export async function runOnNodes(
  testCase: Case,
  driver: Driver,
  options: Pick<
    RunOptions,
    "log" | `log${"Stderr" | "NetSend" | "NetRecv"}` | "signal" | "telemetry"
  > & { readonly out: string },
): Promise<RunResult> {
  const { log = () => {}, out, signal } = options;
  for (const note of serverNotes(testCase)) log(note);
  const telemetry = options.telemetry ? await openTelemetry(testCase.plan) : null;
  if (telemetry) log(`Trace ${telemetry.traceId}`);
  const folder = createRunFolder(out, testCase.plan);
  // Output that was asked for must not be discarded with the progress messages.
  const show = options.log ?? ((line: string) => process.stderr.write(`${line}\n`));
  const unfollow = options.logStderr
    ? followStderr(folder.nodesPath, testCase.plan.nodes, show)
    : null;
  const messageLog = logMessages(options, process.stderr, show);
  const { history, messages, problems } = await execute({
    testCase,
    driver,
    folder,
    interrupt: signal ?? new AbortController().signal,
    onOp: () => {},
    onPhase: () => {},
    log,
    messageObserver: messageLog?.messageObserver,
    telemetry,
  })
    .finally(() => unfollow?.())
    .catch((thrown) => {
      folder.discard();
      throw thrown;
    });
  messageLog?.end();
  const rates = plantedBugDetection(folder, testCase);
  const data = await finish(folder, testCase, history, { problems, messages }, rates);
  const unsent = await telemetry?.end(data.verdict, history);
  if (unsent) log(`Could not send telemetry: ${unsent}`);
  return resultOf(data, folder);
}
