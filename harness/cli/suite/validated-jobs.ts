import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { nodesByRole } from "../../cluster/server/roles.ts";
import { currentBugNames } from "../../compat/old-names.ts";
import { FaultlineError, UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import { assertStartable, configurationsOn } from "../../drivers/planning.ts";
import { hasClusterSearch } from "../../hunt/cluster/cluster-request.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import { ALL_CAPABILITIES, planOf } from "../../run/plan/plan.ts";
import { runFlagsOf } from "../../run/plan/run-request.ts";
import { jobOptions } from "../../suite/job-command.ts";
import { jobsOfSuite, type SuiteJob, type SystemCatalog } from "../../suite/jobs.ts";
import type { ResolvedConfig, Suite } from "../../system/config.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import type { System } from "../../system/system.ts";

/** Returns the jobs of a suite. @throws UsageError naming the first job that `run` would reject. */
export function validatedJobs(
  suite: Suite,
  systems: ResolvedConfig["systems"],
): readonly SuiteJob[] {
  const jobs = jobsOfSuite(suite, {
    ...CATALOG,
    nodeCountsOf(name, settings) {
      const roles = systems[name]?.nodes.roles;
      return roles ? [Object.values(nodesByRole(roles, settings)).flat().length] : null;
    },
  });
  for (const job of jobs) {
    try {
      check(job, systems[job.system]);
    } catch (thrown) {
      if (!(thrown instanceof FaultlineError)) throw thrown;
      throw new UsageError(`The job ${job.id} cannot be run: ${thrown.message}`, {
        hint:
          thrown.hint ??
          `Remove the job ${job.hunt === undefined ? "with `exclude`" : "from `hunts`"}.`,
        cause: thrown,
      });
    }
  }
  return jobs;
}

const CATALOG: SystemCatalog = {
  whereItShows: (system, bug) =>
    SYSTEMS.find(({ name }) => name === system)?.bugs.find(({ name }) =>
      currentBugNames([bug]).includes(name),
    ) ?? null,
  configurationsOf(name, driver) {
    const system = findNamed("system", name, SYSTEMS);
    const { faultInterval, ...runDefaults } = system.runDefaults ?? {};
    const { nodeCount = 5 } = system;
    const configurations = configurationsOn(system, driver);
    return configurations.map(({ faults, settings, shows, rationale, timeLimit, workload }) => ({
      ...runDefaults,
      ...(faultInterval && { nemesisInterval: faultInterval }),
      ...(timeLimit === undefined ? {} : { timeLimit }),
      nemesis: faults === undefined ? null : faults.join() || "none",
      nodeCount,
      settings,
      shows,
      rationale,
      workload,
    }));
  },
};

function check(job: SuiteJob, defined: System | undefined): void {
  const ofRuns = Object.entries(jobOptions(job)).filter(([name]) => name in RUN_FLAGS);
  const flags = runFlagsOf(Object.fromEntries(ofRuns));
  const found = defined ?? builtInOrGiven(flags, SYSTEMS);
  assertStartable(found, flags.on);
  if (job.hunt !== undefined && !hasClusterSearch(found, flags.on, flags.settings))
    throw new UsageError(
      `A suite can simulate only the hunts of binaries, and ${found.name} has none`,
      {
        hint: 'Choose another driver, or list the system under axes with driver: ["sim"].',
      },
    );
  const hasOwnContext = "existing" in found.nodes && found.nodes.existing !== undefined;
  if (flags.on === "kubernetes" && !flags.context && !hasOwnContext)
    throw new UsageError("Kubernetes needs a context. Faultline never uses the current context", {
      hint: 'Add kubernetes: { context: "NAME" } to the suite.',
    });
  planOf(flags, 0, new Date(), ALL_CAPABILITIES, found);
}
