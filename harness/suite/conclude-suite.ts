import { join } from "node:path";
import { writeWhole } from "../core/files/files.ts";
import { renderRunsPage } from "../report/runs/runs-page.tsx";
import { listRunsAt } from "../run/folder/list-runs.ts";
import type { Quarantine } from "../system/config.ts";
import type { SuiteRunResult } from "./evaluate-suite-run.ts";
import type { Shard } from "./order.ts";
import { RUNS_PAGE } from "./page/suite-headline.tsx";
import { readResultsLog } from "./results-log.ts";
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
