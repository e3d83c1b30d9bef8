import { join } from "node:path";
import { writeWhole } from "../core/files/files.ts";
import { readResultsLog } from "../core/suites/results-log.ts";
import type { Quarantine, SuiteRunResult } from "../core/suites/suite-run-result.ts";
import { renderRunsPage } from "../report/report.ts";
import { RUNS_PAGE } from "../report/suite-report.ts";
import { listRunsAt } from "../run/folder/list-runs.ts";
import type { Shard } from "./order.ts";
import type { SuiteFolder } from "./suite-folder.ts";

/**
 * Evaluates a suite run and writes its pages: the trend page, and the list of all runs still on disk.
 * @param shard The shard to evaluate, or null for all shards together.
 */
export function concludeSuite(
  folder: SuiteFolder,
  runName: string,
  shard: Shard | null,
  quarantine: readonly Quarantine[],
): SuiteRunResult {
  const suiteRun = folder.conclude(runName, shard, quarantine);
  const runs = readResultsLog(folder.log).flatMap(({ result }) => result.folder ?? []);
  const page = join(folder.path, RUNS_PAGE);
  writeWhole(page, renderRunsPage(listRunsAt(folder.path, [...new Set(runs)], Date.now())));
  return suiteRun;
}
