import { cpSync, existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../core/errors.ts";
import { makeFolder } from "../../core/files/files.ts";
import { appendToResultsLog, readResultsLog } from "../../core/suites/results-log.ts";
import { concludeSuite } from "../../suite/conclude-suite.ts";
import { copyStores } from "../../suite/hunt-job.ts";
import { storesOf } from "../../suite/run-job.ts";
import { SuiteFolder } from "../../suite/suite-folder.ts";
import { loadConfig, suiteNamed } from "../../system/load-config.ts";
import type { ExitCode } from "../exit-code.ts";
import { printStatus } from "../output.ts";
import type { SuiteFlags } from "./suite-flags.ts";
import { exitCodeOf, report } from "./suite-run.ts";

/**
 * Merges the results of several shards into one folder and evaluates the latest suite run as a whole. Missing shards
 * are reported. Merging the same shard twice has no further effect.
 */
export async function mergeSuites(flags: SuiteFlags, from: readonly string[]): Promise<ExitCode> {
  const suite = suiteNamed(await loadConfig(flags.config), flags.name);
  const folder = new SuiteFolder(flags.out, flags.name);
  makeFolder(folder.path);
  const found = from.filter((out) => {
    const isThere = mergeOne(new SuiteFolder(out, flags.name), folder);
    if (!isThere)
      printStatus(`${out} has no results for ${flags.name}: that shard failed before it started`);
    return isThere;
  });
  const runName = flags.runName ?? folder.runNames().at(-1);
  if (found.length === 0 || runName === undefined || folder.plans(runName).length === 0)
    throw new UsageError(`No run of ${flags.name} is in ${[flags.out, ...from].join(", ")}`, {
      hint: "Pass the --out folder of each shard.",
    });
  const suiteRun = concludeSuite(folder, runName, null, suite.quarantine);
  report(suiteRun, flags);
  return exitCodeOf(suiteRun);
}

/**
 * Returns false if the shard has no files. A shard that failed early can have a plan but no results log, or an
 * inherited results log but no plan. Existing files are merged, and the evaluation reports what is missing.
 */
function mergeOne(part: SuiteFolder, whole: SuiteFolder): boolean {
  const runsFolder = join(part.path, "nights");
  if (!existsSync(part.log) && !existsSync(runsFolder)) return false;
  if (realpathSync(part.path) === realpathSync(whole.path)) return true;
  const known = new Set(readResultsLog(whole.log).map(keyOf));
  for (const line of readResultsLog(part.log)) {
    if (known.has(keyOf(line))) continue;
    // Every shard inherits all stores. Only a shard with a new result has a newer one.
    copyStores(storesOf(part.path, line.cell), storesOf(whole.path, line.cell));
    appendToResultsLog(whole.log, line);
  }
  if (existsSync(runsFolder)) cpSync(runsFolder, join(whole.path, "nights"), { recursive: true });
  return true;
}

function keyOf({ runName, task }: { readonly runName: string; readonly task: string }): string {
  return JSON.stringify([runName, task]);
}
