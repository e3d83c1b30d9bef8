import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { assertStartable } from "../../drivers/planning.ts";
import { argumentsOf, faultlineCommand } from "../../options/command-line.ts";
import { HUNT_FLAGS, REAL_BUDGET_S, SHRINK_BUDGET_S } from "../../options/hunt-options.ts";
import { mapOptions } from "../../options/option.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { hasSteppedRoles } from "../../simulator/engines.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { isBuiltIn } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import { type HuntFlags, type HuntValues, huntFlagsOf } from "../hunt-request.ts";
import { withBugDefaults } from "../simulated/hunt-plan.ts";
import { isInThisProcess, type Subject } from "../subject.ts";

/** A hunt on real nodes. Its `runTimeMs` is real time, and without `run.seed`, it continues after the last hunt's seeds. */
export interface ClusterHunt extends HuntFlags {
  readonly feedback: boolean;
  readonly prune: boolean;
  readonly shrinkBudgetMs: number;
  /** The command that starts the same hunt. */
  readonly command: string;
}

const NO_BINARY_HUNT = "A hunt cannot simulate a --bin program";
const REAL_ONLY = ["context", "registry", "shrinkBudget"] as const;

/**
 * @param args those of a `--bin` program.
 * @returns null for a hunt in the simulator.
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
  assertOptionsApply(values, on);
  if (on === "sim" && traitsOf(system).binary)
    throw new UsageError(NO_BINARY_HUNT, {
      hint: "Hunt it with --on local, or simulate one seed with faultline run --on sim.",
    });
  if (on === "sim") return null;
  const { budget, feedback, jobs = 1, seeds, shrinkBudget = SHRINK_BUDGET_S } = values;
  if (traitsOf(system).server?.existing && (jobs > 1 || values.redis !== undefined))
    throw new UsageError(`${system.name} is one running cluster, so its runs cannot overlap`, {
      hint: "Remove --jobs and --redis.",
    });
  if (jobs > 1 && isInThisProcess(subject))
    printStatus(`Using one job, not ${jobs}: several need a system from faultline.config.ts.`);
  const ofRuns = Object.entries(values).filter(([name]) => name in RUN_FLAGS);
  const run = runFlagsOf({ ...Object.fromEntries(ofRuns), on }, system);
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
    jobs: isInThisProcess(subject) ? 1 : jobs,
    feedback,
    prune: values.prune,
    shrinkBudgetMs: 1_000 * shrinkBudget,
    command: faultlineCommand(["hunt", ...changed, ...(args.length > 0 ? ["--", ...args] : [])]),
  };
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
  const { binary, server } = traitsOf(system);
  const existing = server?.existing;
  const ofExisting =
    existing &&
    ("kubernetes" in existing ? "kubernetes" : "project" in existing ? "docker" : "local");
  const drivers = ofExisting ?? (binary ? "local" : "local or --on docker");
  return `A real process can call real services, so a hunt uses your system's real nodes only with --on ${drivers}.`;
}

function whyNotSimulated(system: System): string | null {
  if (traitsOf(system).binary) return `${NO_BINARY_HUNT}.`;
  try {
    assertStartable(system, "sim");
    return null;
  } catch (thrown) {
    if (thrown instanceof UsageError) return thrown.message;
    throw thrown;
  }
}

function assertOptionsApply(values: HuntValues, on: Plan["driver"]): void {
  const names =
    on === "sim"
      ? ([...REAL_ONLY, "feedback", "prune"] as const)
      : (["everyBug", "everyConfiguration", "ioFaults"] as const);
  const given = Object.fromEntries(names.map((name) => [name, values[name]]));
  const [flag] = argumentsOf(
    HUNT_FLAGS,
    given,
    mapOptions(HUNT_FLAGS, (it) => it.default),
  );
  if (flag !== undefined)
    throw new UsageError(
      `${flag} applies only to hunts ${on === "sim" ? "on real nodes" : "in the simulator"}`,
      {
        hint: `This hunt runs on ${on}. Remove the flag, or choose another driver with --on.`,
      },
    );
}
