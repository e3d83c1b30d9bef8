import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { UsageError } from "../core/errors.ts";
import type { ScheduledFault, ScheduledOperation } from "../core/faults/schedule.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Validity } from "../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { assertStartable } from "../drivers/planning.ts";
import { huntFlagsOf } from "../hunt/hunt-request.ts";
import { huntPlans } from "../hunt/independent-seeds/hunt-plan.ts";
import { nearbyPlans } from "../hunt/regression/nearby.ts";
import {
  hasFailure,
  hasViolation,
  planOfSaved,
  planOfStepped,
  type SavedSchedule,
} from "../hunt/regression/saved-schedule.ts";
import { changesOf, similarText, trySimilarRuns } from "../hunt/regression/similar-runs.ts";
import { commandToReplay } from "../hunt/replay/command-to-replay.ts";
import { saveSteppedRun } from "../hunt/replay/save-stepped-run.ts";
import { simulateAndSave } from "../hunt/save-run.ts";
import { simulate } from "../hunt/simulate.ts";
import { isInThisProcess, type Subject } from "../hunt/subject.ts";
import { HUNT_OPTIONS } from "../options/hunt-options.ts";
import { integer, text } from "../options/kinds.ts";
import { option } from "../options/option.ts";
import { parseOptions } from "../options/parse-options.ts";
import { runFlagsOf } from "../run/plan/run-request.ts";
import { keepPatches } from "../simulator/simulator.ts";
import { traitsOf } from "../system/node-traits.ts";
import { callInContainer } from "./call-in-container.ts";
import { definitionsIn, type RunOptions } from "./run-options.ts";
import { resultOf, testCommand } from "./run-result.ts";

/** A failing schedule, as `faultline replay --save-test` writes it. */
export interface ReplayNearbyOptions
  extends Pick<RunOptions, "bugs" | "out" | "settings" | "system" | "workload"> {
  /** The file that defines the system. Default: faultline.config.ts in the working directory. */
  readonly config?: string | URL;
  /** The violation to look for, written as in `knownFailures`. Other violations are ignored. Default: any. */
  readonly violation?: string;
  /** The requests of the clients. The workload's final operations follow them. Default: none, and for a binary, `plan` generates them. */
  readonly operations?: readonly ScheduledOperation[];
  /** Each fault, with the I/O event that it waits for in `at`. Default: none. */
  readonly faults?: readonly ScheduledFault[];
  /** The fields of `plan.json` that differ from those of a default run. */
  readonly plan?: Readonly<Record<string, unknown>>;
  /** The maximum number of runs. Default: 60 for a Node.js service, 400 for a built-in system, and 10 to 60 for a binary. */
  readonly runs?: number;
}

/** The result of {@link replayNearby}. */
export interface ReplayNearbyResult {
  /** False if a run had the violation. `"unknown"` if no schedule was valid with its faults in effect. */
  readonly valid: Validity;
  readonly runs: number;
  /** The folder of the run that had the violation. Null if there is none. */
  readonly folder: string | null;
  readonly summary: string;
}

const OWN_OPTIONS = {
  runs: option(integer(1), "maximum number of runs"),
  violation: option(text("a violation such as tasks/lost-task"), "the violation to look for"),
};
/** One in this many runs is a seed of a hunt. */
const SEED_EVERY = 20;

/**
 * Simulates a schedule, then similar schedules, and then a few seeds with the same types of faults, until a run has the
 * violation. The similar schedules have other times, or their faults at other I/O events. For a binary, it simulates
 * `plan`, and then the same plan with other timing.
 * @throws UsageError for an unknown name or an invalid option.
 */
export async function replayNearby(options: ReplayNearbyOptions): Promise<ReplayNearbyResult> {
  const {
    config,
    faults = [],
    operations = [],
    plan = {},
    runs: _,
    violation: __,
    ...rest
  } = options;
  const own = parseOptions(OWN_OPTIONS, { runs: options.runs, violation: options.violation });
  const path = config instanceof URL ? relative("", fileURLToPath(config)) : config;
  const { named, ...subject } = await definitionsIn({ ...rest, ...(path && { config: path }) });
  const { system } = subject;
  assertStartable(system, "sim");
  const simulation = runFlagsOf({ ...named, system: system.name, on: "sim" }, system);
  const contained = await callInContainer<ReplayNearbyResult>(
    "replayNearby",
    options,
    subject,
    simulation,
  );
  if (contained) return contained;
  if (plan.stepper !== undefined && options.operations === undefined && faults.length === 0)
    return replaySimilar({ named, plan }, subject, own);
  const saved = planOfSaved({ named, violation: own.violation, operations, faults, plan }, subject);
  // Otherwise a fault on a node that has been renamed would be dropped, and the test would pass without it.
  if (saved.schedule.faults.length < faults.length)
    throw new UsageError(`A fault has no node or no duration: ${JSON.stringify(faults)}`, {
      hint: `The nodes are ${saved.nodes.join(", ")}, and stopAtMs must be later than startAtMs.`,
    });
  const { runs: most = traitsOf(system).isOpaque ? 60 : 400, violation } = own;
  const seedCount = Math.floor(most / SEED_EVERY);
  const huntOptions = {
    ...named,
    ...(!subject.workload && { workload: saved.workload }),
    faults: saved.faults.join() || "none",
    nodeCount: saved.roles ? undefined : saved.nodes.length,
  };
  const flags = huntFlagsOf(parseOptions(HUNT_OPTIONS, huntOptions), subject);
  async function* plans(): AsyncGenerator<Plan> {
    yield* nearbyPlans(saved, subject, most - seedCount);
    const planOf = huntPlans(flags, new Date());
    for (let seed = 1; seed <= seedCount; seed++)
      yield {
        ...planOf(seed),
        knownFailures: [],
        ...(saved.engines && { engines: saved.engines }),
      };
  }
  let [runs, passed, reason] = [0, 0, "No fault took effect."];
  const removePatches = await keepPatches(system);
  try {
    for await (const each of plans()) {
      const { verdict } = await simulate(each, { subject });
      runs++;
      if (hasViolation(verdict, violation)) {
        const { out } = flags.run;
        const reproduce = isInThisProcess(subject)
          ? testCommand(each.seed)
          : commandToReplay(each, out);
        const { data, folder } = await simulateAndSave({ ...each, reproduce }, out, subject);
        const which =
          runs === 1
            ? "The saved schedule fails."
            : `Run ${runs}, a variant of the saved schedule, fails.`;
        const summary = `${which}\n\n${resultOf(data, folder).summary}`;
        return { valid: false, runs, folder: folder.path, summary };
      }
      const isHit = Object.values(verdict.nemesis).some(({ installed }) => installed > 0);
      if (verdict.valid !== true) reason = verdict.reason;
      else if (each.schedule !== null && (isHit || faults.length === 0)) passed++;
    }
  } finally {
    removePatches();
  }
  const none = `None of ${runs} runs had ${violation ?? "a violation"}`;
  if (passed > 0) return { valid: true, runs, folder: null, summary: `${none}.` };
  const summary = `${none}, but no schedule was valid with its faults in effect. ${reason}`;
  return { valid: "unknown", runs, folder: null, summary };
}

async function replaySimilar(
  saved: Pick<SavedSchedule, "named" | "plan">,
  subject: Subject,
  { runs: count, violation }: { runs?: number | undefined; violation?: string | undefined },
): Promise<ReplayNearbyResult> {
  const plan = planOfStepped(saved, subject);
  const hasFailed = (verdict: VerdictDocument): boolean => hasFailure(verdict, violation);
  const similar = await trySimilarRuns(plan, { subject, hasFailed, count, startsExactly: true });
  const { failing, passed, runs } = similar;
  const changed = changesOf(saved.plan.stepper as Plan["stepper"], plan.stepper);
  const change = changed.map((it) => `${it} has changed since the test was saved. `).join("");
  const summary = `${change}${similarText(plan, similar)}`;
  if (failing === null)
    return { valid: 2 * passed > runs || "unknown", runs, folder: null, summary };
  const { out } = runFlagsOf({ ...saved.named, system: plan.system }, subject.system);
  const { failureRate: _, ...unmeasured } = failing;
  const reproduce = isInThisProcess(subject)
    ? testCommand(plan.seed)
    : commandToReplay(failing, out);
  const { data, folder } = await saveSteppedRun({ ...unmeasured, reproduce }, subject, out);
  const details = resultOf(data, folder).summary;
  return { valid: false, runs, folder: folder.path, summary: `${summary}\n\n${details}` };
}
