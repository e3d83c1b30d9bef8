import { join } from "node:path";
import { renderRunsPage } from "../../report/runs/runs-page.tsx";
import { writeWhole } from "../../store/files.ts";
import { listRunsAt } from "../../store/list-runs.ts";
import type { Quarantine } from "../../suite/config.ts";
import type { SuiteRunResult } from "../../suite/judge-night.ts";
import { readResultsLog } from "../../suite/ledger.ts";
import type { Shard } from "../../suite/order.ts";
import { RUNS_PAGE } from "../../suite/page/night-headline.tsx";
import type { SuiteFolder } from "../../suite/suite-folder.ts";

/**
 * Evaluates a suite run and writes its pages: the trend page, and the list of all runs still on disk.
 *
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
