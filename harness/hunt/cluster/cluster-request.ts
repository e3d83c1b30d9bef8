import { availableParallelism } from "node:os";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { plannedStartTime } from "../../core/plans/start-time.ts";
import { assertStartable } from "../../drivers/planning.ts";
import { argumentsOf, faultlineCommand } from "../../options/command-line.ts";
import {
  HUNT_FLAGS,
  REAL_BUDGET_S,
  SHRINK_BUDGET_S,
  STEPPED_SHRINK_BUDGET_S,
} from "../../options/hunt-options.ts";
import { mapOptions } from "../../options/option.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { hasSteppedRoles } from "../../simulator/engines.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { isBuiltIn } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import { type HuntFlags, type HuntValues, huntFlagsOf } from "../hunt-request.ts";
import { withBugDefaults } from "../independent-seeds/hunt-plan.ts";
import { isInThisProcess, type Subject } from "../subject.ts";

/** A hunt on real nodes or on simulated binaries. Without `run.seed`, it continues after the last hunt's seeds. */
export interface ClusterHunt extends HuntFlags {
  readonly feedback: boolean;
  readonly prune: boolean;
  readonly coverage: boolean;
  /** Narrows the code sites to some files or functions. */
  readonly focus: string | undefined;
  readonly shrinkBudgetMs: number;
  /** The command that starts the same hunt. */
  readonly command: string;
}

/** A generous guess at what the simulator and each node use. A JVM needs about this much. */
const BYTES_PER_PROCESS = 400e6;

/**
 * @param args those of a `--bin` program.
 * @returns null for a simulated hunt of Node.js programs or of a built-in system, which has its own search.
 * @throws UsageError if the system needs `--on`, or if an option does not apply to the driver.
 */
export async function clusterHuntOf(
  values: HuntValues,
  subject: Subject,
  printStatus: (message: string) => void,
  args: readonly string[] = [],
): Promise<ClusterHunt | null> {
  const { system } = subject;
  const on = values.on ?? (await defaultDriver(system, values, printStatus));
  const isCluster = hasClusterSearch(system, on, values.settings);
  assertOptionsApply(values, on, isCluster);
  if (!isCluster) return null;
  const usualShrinkBudget = on === "sim" ? simulatedShrinkBudget(values) : SHRINK_BUDGET_S;
  const { budget, feedback, seeds, shrinkBudget = usualShrinkBudget } = values;
  const isHere = staysInThisProcess(subject, on);
  const jobs = values.jobs ?? (on === "sim" && !isHere ? fittingJobs(system, values) : 1);
  if (traitsOf(system).server?.existing && (jobs > 1 || values.redis !== undefined))
    throw new UsageError(`${system.name} is one running cluster, so its runs cannot overlap`, {
      hint: "Remove --jobs and --redis.",
    });
  if (jobs > 1 && isHere)
    printStatus(`Using one job, not ${jobs}: several need a system from faultline.config.ts.`);
  const ofRuns = Object.entries(values).filter(([name]) => name in RUN_FLAGS);
  // All runs of a hunt have one date.
  const start = on === "sim" && plannedStartTime(values.startTime ?? system.startTime, new Date());
  const run = runFlagsOf({ ...Object.fromEntries(ofRuns), ...start, on }, system);
  const changed = argumentsOf(
    HUNT_FLAGS,
    { ...values, json: undefined, redis: undefined },
    mapOptions(HUNT_FLAGS, (it) => it.default),
  );
  return {
    ...huntFlagsOf({ ...values, budget: budget ?? (seeds ? undefined : REAL_BUDGET_S) }, subject),
    run: withBugDefaults(
      { ...run, args },
      system.bugs.filter(({ name }) => run.bugs.includes(name)),
    ),
    jobs: isHere ? 1 : jobs,
    feedback,
    prune: values.prune,
    coverage: values.coverage,
    focus: values.focus,
    shrinkBudgetMs: 1_000 * shrinkBudget,
    command: faultlineCommand(["hunt", ...changed, ...(args.length > 0 ? ["--", ...args] : [])]),
  };
}

/** Many findings need more time than one, but must not take longer than their search. */
function simulatedShrinkBudget({ budget, keepGoing }: HuntValues): number {
  if (!keepGoing || budget === undefined) return STEPPED_SHRINK_BUDGET_S;
  return Math.min(SHRINK_BUDGET_S, budget / 2);
}

export function hasClusterSearch(
  system: System,
  on: Plan["driver"],
  settings: Plan["settings"],
): boolean {
  return on !== "sim" || traitsOf(system).binary !== null || hasSteppedRoles(system, settings);
}

/** Another process can simulate a `--bin` program from the plan alone. */
export function staysInThisProcess(subject: Subject, on: Plan["driver"]): boolean {
  const { definedFaults = [], system, workload } = subject;
  const isInPlan = on === "sim" && traitsOf(system).binary !== null;
  return isInPlan ? Boolean(workload) || definedFaults.length > 0 : isInThisProcess(subject);
}

/** One simulation for each core, as far as the largest cluster fits into the free memory. */
export function fittingJobs(
  system: System,
  { nodeCount, settings }: Pick<HuntValues, "nodeCount" | "settings">,
): number {
  const largest =
    nodeCount ?? Math.max(system.nodeCount ?? 5, ...(system.nodeCounts?.(settings) ?? []));
  const fitting = Math.floor(process.availableMemory() / ((largest + 1) * BYTES_PER_PROCESS));
  return Math.max(1, Math.min(availableParallelism(), fitting));
}

/** Only the servers that ship with Faultline go to real nodes unasked. */
async function defaultDriver(
  system: System,
  { settings }: HuntValues,
  printStatus: (message: string) => void,
): Promise<Plan["driver"]> {
  const { server } = traitsOf(system);
  const isShipped = isBuiltIn(system) && server !== null && server.folder === undefined;
  const refusal = whyNotSimulated(system);
  const prefersReal =
    isShipped && (settings.version !== undefined || hasSteppedRoles(system, settings));
  if (refusal === null && !prefersReal) return "sim";
  if (!isShipped)
    throw new UsageError(`To hunt ${system.name} on real nodes, pass --on. ${refusal}`, {
      hint: realNodesHint(system),
    });
  try {
    await (await import("../../drivers/machine.ts")).inspectDocker();
    return "docker";
  } catch {
    printStatus("Docker is not available, so the nodes run as processes, without disk faults.");
    return "local";
  }
}

function realNodesHint(system: System): string {
  const existing = traitsOf(system).server?.existing;
  const ofExisting =
    existing &&
    ("kubernetes" in existing ? "kubernetes" : "project" in existing ? "docker" : "local");
  const drivers = ofExisting ?? "local or --on docker";
  return `A real process can call real services, so a hunt uses your system's real nodes only with --on ${drivers}.`;
}

function whyNotSimulated(system: System): string | null {
  try {
    assertStartable(system, "sim");
    return null;
  } catch (thrown) {
    if (thrown instanceof UsageError) return thrown.message;
    throw thrown;
  }
}

function assertOptionsApply(values: HuntValues, on: Plan["driver"], isCluster: boolean): void {
  const refuse = (names: readonly (keyof HuntValues)[], where: string, hint: string): void => {
    const [flag] = argumentsOf(
      HUNT_FLAGS,
      Object.fromEntries(names.map((name) => [name, values[name]])),
      mapOptions(HUNT_FLAGS, (it) => it.default),
    );
    if (flag !== undefined)
      throw new UsageError(`${flag} applies only to hunts ${where}`, { hint });
  };
  const otherDriver = `This hunt runs on ${on}. Remove the flag, or choose another driver with --on.`;
  if (on === "sim") refuse(["context", "registry"], "on real nodes", otherDriver);
  if (on !== "sim" || !isCluster)
    refuse(["coverage", "focus"], "of binaries in the simulator", otherDriver);
  if (isCluster)
    refuse(
      ["everyBug", "everyConfiguration", "ioFaults"],
      "in the simulator, of Node.js programs or built-in systems",
      on === "sim" ? "This system runs a binary. Remove the flag." : otherDriver,
    );
  else refuse(["shrinkBudget", "feedback", "prune"], "on real nodes or of binaries", otherDriver);
}
