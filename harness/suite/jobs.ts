import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { UsageError } from "../core/errors.ts";
import type { JobMatch, Suite } from "../system/config.ts";

export const jobSchema = z.object({
  /** Stable across suite runs, for example `raft-kv/register/partition/local/5n`. */
  id: z.string(),
  system: z.string(),
  settings: z.record(z.string(), z.string()),
  workload: z.string().nullable(),
  nemesis: z.string().nullable(),
  driver: z.enum(["sim", "local", "docker", "kubernetes"]),
  nodeCount: z.number(),
  /** The planted bug that the job must find. */
  bug: z.string().nullable(),
  /** If a canary does not find its expected violation, the whole suite run is inconclusive. */
  isCanary: z.boolean().default(false),
  timeLimit: z.number(),
  nemesisInterval: z.number(),
  rate: z.number(),
  concurrency: z.string(),
  keyCount: z.number(),
  availability: z.number().optional(),
  // Plans written by earlier versions lack this field.
  thresholds: z.record(z.string(), z.string()).default({}),
  testCount: z.number(),
  /** The other options of the suite's `run` that differ from their defaults. */
  options: z.record(z.string(), z.unknown()).optional(),
  /**
   * For a hunt, its position in the suite's `hunts`. Jobs with the same position take turns. A hunt's budget is its
   * `timeLimit`, and it chooses its own node count and load unless `options` has them.
   */
  hunt: z.number().optional(),
  weight: z.number(),
  /** The violation that the job is expected to find, or null. */
  expected: z.object({ anomaly: z.string().nullable(), why: z.string() }).nullable(),
});

/** A job: one combination of system, topology, workload and faults, independent of the seed. */
export type SuiteJob = Readonly<z.infer<typeof jobSchema>>;

/** Information about built-in systems that a suite's configuration does not repeat. */
export interface SystemCatalog {
  /** Returns the settings and workload that expose a planted bug, or null if unknown. Canaries default to them. */
  readonly whereItShows: (
    system: string,
    bug: string,
  ) => { readonly settings?: SuiteJob["settings"]; readonly workload?: string } | null;
  readonly configurationsOf: (
    system: string,
    driver: Coordinates["driver"],
  ) => readonly KnownConfiguration[];
  /** Replaces the `nodeCount` axis for a system whose roles fix its size. Null for other systems. */
  readonly nodeCountsOf?: (
    system: string,
    settings: SuiteJob["settings"],
  ) => readonly number[] | null;
}

/** A configuration of a built-in system, with its run defaults. `shows` names its known anomaly. */
export interface KnownConfiguration
  extends Pick<SuiteJob, "settings" | "workload" | "nemesis" | "nodeCount">,
    Partial<Pick<SuiteJob, "concurrency" | "nemesisInterval" | "timeLimit">> {
  readonly shows?: string | undefined;
  readonly rationale: string;
}

const EMPTY_CATALOG: SystemCatalog = { whereItShows: () => null, configurationsOf: () => [] };

/**
 * Returns all jobs of a suite: its canaries, hunts and known configurations, and the product of its axes minus exclusions.
 * @throws UsageError if no job is left or a job appears twice.
 */
export function jobsOfSuite(suite: Suite, catalog = EMPTY_CATALOG): readonly SuiteJob[] {
  const jobs = [
    ...canariesOf(suite, catalog),
    ...huntsOf(suite),
    ...configurationsOf(suite, catalog),
    ...productOf(suite, catalog),
  ];
  if (jobs.length === 0)
    throw new UsageError("The suite has no jobs: all are excluded, and there are no canaries.");
  const seen = new Set<string>();
  for (const { id } of jobs) {
    if (seen.has(id)) throw new UsageError(`The suite contains the job ${id} twice.`);
    seen.add(id);
  }
  return jobs.map((job) =>
    job.driver === "kubernetes"
      ? { ...job, options: { ...job.options, ...suite.kubernetes } }
      : job,
  );
}

/** The fields of a job that `match` rules are compared with. */
type Coordinates = Pick<
  SuiteJob,
  "system" | "settings" | "workload" | "nemesis" | "driver" | "nodeCount" | "bug"
>;

function canariesOf(
  { canaries, run }: Suite,
  { whereItShows }: SystemCatalog,
): readonly SuiteJob[] {
  return canaries.map((canary) => {
    const { nemesis = null, timeLimit = run.timeLimit, testCount } = canary;
    const { system, bug, driver, nodeCount } = canary;
    const place = whereItShows(system, bug);
    const { settings = place?.settings ?? {}, workload = place?.workload ?? null } = canary;
    const coordinates = { system, settings, workload, nemesis, driver, nodeCount, bug };
    const common = { ...run, timeLimit, testCount, isCanary: true, weight: 1, expected: null };
    return { ...common, ...coordinates, id: idOf(coordinates) };
  });
}

function huntsOf({ hunts, run }: Suite): readonly SuiteJob[] {
  return hunts.flatMap(({ budget, driver, options, system: systems }, hunt) =>
    systems.map(({ name: system, settings }) => {
      const { faults, nodeCount, workload } = options;
      const nemesis = String(faults ?? "all");
      const coordinates = {
        system,
        settings,
        driver,
        nemesis,
        workload: null,
        nodeCount: 0,
        bug: null,
      };
      const parts = [
        subjectOf(coordinates),
        "hunt",
        workload,
        faults,
        driver,
        nodeCount && `${nodeCount}n`,
      ];
      const id = parts.filter(Boolean).join("/");
      const common = { ...run, timeLimit: budget, isCanary: false, weight: 1, expected: null };
      return { ...common, ...coordinates, id, hunt, options };
    }),
  );
}

/** A known anomaly can take a few runs to appear. */
const RUNS_PER_CANARY = 3;

function configurationsOf(suite: Suite, catalog: SystemCatalog): readonly SuiteJob[] {
  const { axes, exclude, run } = suite;
  return suite.configurationsOf.flatMap((system) =>
    axes.driver.flatMap((driver) =>
      catalog.configurationsOf(system, driver).flatMap(({ shows, rationale, ...usual }) => {
        const { nemesis, nodeCount, settings, workload } = usual;
        const coordinates = { system, settings, workload, nemesis, driver, nodeCount, bug: null };
        if (exclude.some((match) => matches(coordinates, match))) return [];
        const isCanary = shows !== undefined;
        return {
          ...run,
          ...usual,
          ...coordinates,
          id: idOf(coordinates),
          isCanary,
          testCount: isCanary ? RUNS_PER_CANARY : run.testCount,
          weight: 1,
          expected: isCanary ? { anomaly: null, why: `${shows}: ${rationale}` } : null,
        };
      }),
    ),
  );
}

function productOf(
  { axes, exclude, expectations, run, weights }: Suite,
  { nodeCountsOf = () => null }: SystemCatalog,
): readonly SuiteJob[] {
  const coordinates: Coordinates[] = [];
  for (const { name: system, settings } of axes.system)
    for (const workload of axes.workload)
      for (const nemesis of axes.nemesis ?? [])
        for (const driver of axes.driver)
          for (const nodeCount of nodeCountsOf(system, settings) ?? axes.nodeCount)
            coordinates.push({ system, settings, workload, nemesis, driver, nodeCount, bug: null });
  return coordinates
    .filter((each) => !exclude.some((match) => matches(each, match)))
    .map((each) => {
      const expectation = expectations.find(({ match }) => matches(each, match));
      const expected = expectation
        ? { anomaly: expectation.anomaly ?? null, why: expectation.why }
        : null;
      const weight = weights
        .filter(({ match }) => matches(each, match))
        .reduce((product, rule) => product * rule.weight, 1);
      return { ...run, ...each, id: idOf(each), isCanary: false, weight, expected };
    });
}

function matches(coordinates: Coordinates, match: JobMatch): boolean {
  return Object.entries(match).every(
    ([key, value]) =>
      value === undefined || isDeepStrictEqual(coordinates[key as keyof JobMatch], value),
  );
}

function idOf(coordinates: Coordinates): string {
  const { driver, nemesis, nodeCount, workload } = coordinates;
  const faults = (nemesis ?? "default").replaceAll(",", "+");
  return [subjectOf(coordinates), workload ?? "default", faults, driver, `${nodeCount}n`].join("/");
}

function subjectOf({ bug, settings, system }: Coordinates): string {
  const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
  return `${system}${set.length === 0 ? "" : `[${set.join(",")}]`}${bug === null ? "" : `+${bug}`}`;
}
