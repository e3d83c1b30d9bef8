import { availableParallelism } from "node:os";
import { dirname } from "node:path";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { assertWritable } from "../../core/files/files.ts";
import { hasRealPrograms, type Plan } from "../../core/plans/plan.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf } from "../../core/text/numbers.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { openDriver } from "../../drivers/drivers.ts";
import { assertStartable } from "../../drivers/planning.ts";
import {
  type ShrinkProgress,
  type Shrunk,
  shrink,
} from "../../hunt/independent-seeds/shrink/shrink.ts";
import { shrinkBudget } from "../../hunt/independent-seeds/shrink/shrink-run.ts";
import { withWorkers } from "../../hunt/independent-seeds/worker-pool.ts";
import { planFileOf, type Recording, readRecording } from "../../hunt/replay/recording.ts";
import { replayable } from "../../hunt/replay/replayable.ts";
import { saveRun } from "../../hunt/save-run.ts";
import { type SimulatedRun, simulate } from "../../hunt/simulate.ts";
import { caseFor, type Subject, subjectOf } from "../../hunt/subject.ts";
import { shellWord } from "../../options/command-line.ts";
import { recordedSystem } from "../../run/case.ts";
import { readPlanFile } from "../../run/folder/plan-file.ts";
import { hasSteppedRoles, SIMULATED_SERVERS } from "../../simulator/engines.ts";
import { keepPatches, simCapabilities } from "../../simulator/simulator.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { Command } from "../command.ts";
import { commandInContainer } from "../container/command-in-container.ts";
import { type ExitCode, exitCodeOf, worstExitCode } from "../exit-code.ts";
import { shrinkLine, startHuntProgress } from "../hunt/hunt-progress.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { print, printStatus } from "../output.ts";
import { printProblems } from "../print-summary.ts";
import { breakAt, printTrace } from "../replay/inspect-run.ts";
import {
  assertShrinkLimits,
  declareReplayFlags,
  parseReplayFlags,
  type ReplayFlags,
} from "../replay/replay-flags.ts";
import { asNewRun, replayDocument, replayText } from "../replay/replay-result.ts";
import { replayStepped } from "../replay/replay-stepped.ts";
import { assertCanSaveTest, needsShrinking, saveTest, writeTest } from "../replay/save-test.ts";
import { assertShrinkable, shrinkOnNodes, shrinkStepped } from "../replay/shrink-on-nodes.ts";
import { printSkippedFaults, runOnce } from "../run-once.ts";

export const replayCommand: Command = {
  builder: (yargs) => declareReplayFlags(yargs),
  handler: async (argv) => {
    process.exitCode = await replay(parseReplayFlags(argv, defaultDriver), argv.on !== undefined);
  },
};

/** A user's own system runs on real nodes only with `--on`, because a real process can call real services. */
function defaultDriver(run: string): Plan["driver"] {
  const plan = readPlanFile(planFileOf(run));
  const { binary, phases, driver, service, system } = plan;
  if (binary !== null && driver !== "sim")
    throw new UsageError(
      `To replay ${run}, pass --on: it ran the program ${binary.path} as real processes`,
      {
        hint: "Pass --on local to run them again, or --on sim to simulate the same operations and faults.",
      },
    );
  if (binary !== null || service !== undefined || driver === "kubernetes") return "sim";
  const { server } = traitsOf(recordedSystem(plan, SYSTEMS));
  // Of the shipped systems, only the Node.js services have a folder.
  const isServer = server !== null && server.folder === undefined;
  return phases || (isServer && !SIMULATED_SERVERS.includes(system)) ? driver : "sim";
}

/** A simulation of a binary is no replay of its real run, so the user must choose. */
function assertNeedsNoDriver({ driver, settings }: Plan, { system }: Subject): void {
  if (driver === "sim" || !hasSteppedRoles(system, settings)) return;
  throw new UsageError(`This run of ${system.name} had real nodes, so its replay needs --on`, {
    hint: `Pass --on ${driver} to repeat it there, or --on sim to simulate the same faults and operations.`,
  });
}

async function replay(flags: ReplayFlags, isDriverGiven: boolean): Promise<ExitCode> {
  const recording = readRecording(flags.run);
  assertWritable(flags.out);
  assertCanSaveTest(recording, flags);
  const subject = await subjectOf(recording.plan, SYSTEMS);
  if (!isDriverGiven && flags.on === "sim") assertNeedsNoDriver(recording.plan, subject);
  if (flags.on === "sim") return replayInSimulator(recording, subject, flags);
  if (flags.shrink) assertShrinkable(recording);
  const { plan: recorded } = recording;
  let isQuiet = false;
  const driver = await openDriver(subject.system, {
    on: flags.on,
    context: flags.context,
    registry: flags.registry,
    settings: recorded.settings,
    printStatus: (message) => void (isQuiet || printStatus(message)),
  });
  // Each of the many runs of a shrink would report how its nodes start.
  isQuiet = flags.shrink;
  const { plan, remarks } = replayable(recording, flags.on, driver.capabilities);
  if (flags.shrink) return shrinkOnNodes(recording, plan, { driver, subject }, flags);
  for (const remark of remarks) printStatus(remark);
  const { code, verdict } = await runOnce(
    caseFor(asNewRun(plan, flags.out), subject),
    driver,
    flags,
  );
  if (flags.json) print(asJson(verdict));
  return code;
}

async function replayInSimulator(
  recording: Recording,
  subject: Subject,
  flags: ReplayFlags,
): Promise<ExitCode> {
  const { system } = subject;
  assertStartable(system, "sim");
  const folder = dirname(recording.planFile);
  const code = await commandInContainer(system, {
    ...flags,
    settings: recording.plan.settings,
    reads: [recording.planFile, folder],
    writes: flags.breakAt === undefined ? [] : [folder],
    onTest: (text) => flags.saveTest && writeTest(flags.saveTest, text),
  });
  if (code !== null) return code;
  const { plan, remarks } = replayable(
    recording,
    "sim",
    simCapabilities(system, recording.plan.settings),
    system,
  );
  for (const remark of remarks) printStatus(remark);
  printSkippedFaults(plan, printStatus);
  if (flags.trace) return printTrace(plan, subject, flags);
  if (flags.breakAt !== undefined) return breakAt(plan, subject, flags.breakAt, flags);
  assertShrinkLimits(flags, hasRealPrograms(plan));
  if (hasRealPrograms(plan)) {
    const wantsSmaller = flags.shrink || flags.saveTest !== undefined;
    return (wantsSmaller ? shrinkStepped : replayStepped)(recording, plan, subject, flags);
  }
  const run = await simulate(plan, { subject });
  const shrinks = flags.shrink || needsShrinking(plan, run, flags);
  const shrunk = shrinks ? await shrinkTo(plan, run, subject, flags) : null;
  const kept = await saveRun(asNewRun(shrunk?.plan ?? plan, flags.out), flags.out, subject);
  const test = await saveTest(shrunk?.plan ?? plan, run.group, subject, flags);
  const shrunkFacts = shrunk && { ...shrunk, plan: `${kept.folder}/plan.json` };
  print(
    flags.json
      ? asJson({
          ...replayDocument(recording, run, kept),
          shrunk: shrunkFacts,
          ...(test && { test }),
        })
      : replayText(recording, run, kept, shrunk ? [`  shrunk  ${shrunkText(shrunk)}`] : []),
  );
  if (test && !flags.json) print(`  test    npx vitest run ${shellWord(test)}\n`);
  printProblems(kept);
  return worstExitCode([exitCodeOf(run.verdict), kept.problems.length > 0 ? 255 : 0]);
}

async function shrinkTo(
  plan: Plan,
  run: SimulatedRun,
  subject: Subject,
  flags: ReplayFlags,
): Promise<Shrunk> {
  const { group } = run;
  if (group === null) {
    throw new UsageError("This run has no violation, so there is nothing to shrink", {
      hint: "Use faultline hunt to find a run with a violation.",
    });
  }
  const usual = shrinkBudget(subject);
  const budget = {
    runs: flags.shrinkRuns ?? usual.runs,
    events: flags.shrinkEvents ?? usual.events,
  };
  const keepsEnd = traitsOf(subject.system).isOpaque;
  const simulateOne = (candidate: Plan) => simulate(candidate, { subject });
  const removePatches = await keepPatches(subject.system);
  const progress = startHuntProgress(process.stderr, createRealClock());
  const { signal: interrupt, stop } = listenForInterrupts(
    progress.printStatus,
    "Stopping with the smallest run so far.",
  );
  const onProgress = (state: ShrinkProgress): void =>
    progress.show((seconds) => shrinkLine(state, seconds));
  const { jobs = availableParallelism() } = flags;
  progress.printStatus(`Reproduced ${group}. Shrinking ...`);
  try {
    return await withWorkers({ jobs, subject }, (candidates) =>
      shrink(plan, group, simulateOne, budget, { candidates, interrupt, keepsEnd, onProgress }),
    );
  } finally {
    progress.stop();
    stop();
    removePatches();
  }
}

function countsText({
  faults,
  operations,
  nodes,
}: Pick<Shrunk, "faults" | "operations" | "nodes">): string {
  return `${countOf(faults, "fault")}, ${countOf(operations, "operation")}, ${countOf(nodes, "node")}`;
}

function shrunkText(shrunk: Shrunk): string {
  const why = shrunk.isInterrupted ? "shrinking was interrupted" : "the shrink budget ran out";
  const rest = shrunk.isMinimal
    ? "nothing more can be removed"
    : `${why}, so a smaller run may exist`;
  return `to ${countsText(shrunk)} in ${countOf(shrunk.runs, "run")}; ${rest}`;
}
