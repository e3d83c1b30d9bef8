import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { messageOf, UsageError } from "../core/errors.ts";
import { makeFolder, writeWhole } from "../core/files/files.ts";
import { REASONS_TO_RUN } from "../core/suites/job-result.ts";
import { readResultsLog } from "../core/suites/results-log.ts";
import { storedRunNameField, withRunName, withStoredKeys } from "../core/suites/stored-keys.ts";
import type { Quarantine, SuiteRunResult } from "../core/suites/suite-run-result.ts";
import { asJson } from "../core/text/as-json.ts";
import { suiteReportFiles } from "../report/suite-report.ts";
import { evaluateSuiteRun } from "./evaluate-suite-run.ts";
import { jobSchema } from "./jobs.ts";
import type { Shard, Task } from "./order.ts";
import { compareRunNames } from "./suite-run-names.ts";
import { trendOf } from "./trend.ts";

const suiteRunPlanSchema = z
  .object({
    schema: z.literal(1),
    suite: z.string(),
    ...storedRunNameField,
    shard: z.object({ index: z.number().int(), count: z.number().int() }),
    /** ISO 8601, UTC. */
    startedAt: z.string(),
    tasks: z.array(
      z.object({
        id: z.string(),
        cell: jobSchema,
        seed: z.number().int().nonnegative(),
        why: z.enum(REASONS_TO_RUN),
        estimateMs: z.number(),
      }),
    ),
  })
  .transform(withRunName);
/** The tasks of one shard of a suite run. Written to disk before the first task starts. */
export type SuiteRunPlan = Omit<z.infer<typeof suiteRunPlanSchema>, "tasks"> & {
  readonly tasks: readonly Task[];
};

/** The folder `<out>/<suite>`, which holds the files of all runs of one suite. */
export class SuiteFolder {
  readonly path: string;
  readonly log: string;

  constructor(out: string, suite: string) {
    this.path = join(out, suite);
    this.log = join(this.path, "ledger.jsonl");
  }

  runPath(runName: string): string {
    return join(this.path, "nights", runName);
  }

  /** Returns the names of the suite runs that have a plan, oldest first. */
  runNames(): readonly string[] {
    const folder = join(this.path, "nights");
    if (!existsSync(folder)) return [];
    return readdirSync(folder)
      .filter((runName) => this.plans(runName).length > 0)
      .sort(compareRunNames);
  }

  /** Returns the plans of a suite run, one per shard. @throws UsageError if a plan file is malformed. */
  plans(runName: string): readonly SuiteRunPlan[] {
    const folder = this.runPath(runName);
    if (!existsSync(folder)) return [];
    return readdirSync(folder)
      .filter((file) => /^plan-\d+of\d+\.json$/.test(file))
      .sort()
      .map((file) => readPlan(join(folder, file)));
  }

  /** Returns null if the shard has not started this suite run. */
  plan(runName: string, shard: Shard): SuiteRunPlan | null {
    const file = join(this.runPath(runName), planName(shard));
    return existsSync(file) ? readPlan(file) : null;
  }

  writePlan(plan: SuiteRunPlan): void {
    const folder = this.runPath(plan.runName);
    makeFolder(folder);
    writeWhole(join(folder, planName(plan.shard)), asJson(withStoredKeys(plan)));
  }

  /** Whether the shard has finished its part of the suite run. */
  isFinished(runName: string, shard: Shard): boolean {
    return existsSync(join(this.runPath(runName), resultName(shard)));
  }

  /**
   * Evaluates a suite run and writes its JSON result, junit.xml and index.html.
   * @param shard The shard to evaluate, or null for all shards together.
   */
  conclude(
    runName: string,
    shard: Shard | null,
    quarantine: readonly Quarantine[],
  ): SuiteRunResult {
    const plans =
      shard === null ? this.plans(runName) : [this.plan(runName, shard)].flatMap(toList);
    const log = readResultsLog(this.log);
    const suiteRun = evaluateSuiteRun({
      suite: plans[0]?.suite ?? "",
      runName,
      log: log,
      quarantine,
      tasks: plans.flatMap(({ tasks }) => tasks),
      problems: shard === null ? missingShards(plans) : [],
    });
    const { records: _, ...document } = suiteRun;
    const all = { index: 1, count: 1 };
    writeWhole(
      join(this.runPath(runName), resultName(shard ?? all)),
      asJson(withStoredKeys(document)),
    );
    for (const [name, text] of Object.entries(suiteReportFiles(suiteRun, trendOf(suiteRun, log))))
      writeWhole(join(this.path, name), text);
    return suiteRun;
  }
}

function toList<T>(value: T | null): readonly T[] {
  return value === null ? [] : [value];
}

function planName({ count, index }: Shard): string {
  return `plan-${index}of${count}.json`;
}

function resultName({ count, index }: Shard): string {
  return `night-${index}of${count}.json`;
}

function readPlan(file: string): SuiteRunPlan {
  try {
    return suiteRunPlanSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  } catch (cause) {
    throw new UsageError(`${file} is not a valid suite run plan: ${messageOf(cause)}`, { cause });
  }
}

/** Reports the shards that have no plan, based on the shard count in the other plans. */
function missingShards(plans: readonly SuiteRunPlan[]): readonly string[] {
  const count = Math.max(0, ...plans.map(({ shard }) => shard.count));
  return Array.from({ length: count }, (_, at) => at + 1)
    .filter((index) => !plans.some(({ shard }) => shard.index === index))
    .map((index) => `shard ${index}/${count} is missing, so the results of its jobs are unknown`);
}
