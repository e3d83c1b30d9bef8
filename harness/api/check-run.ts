import { realpathSync } from "node:fs";
import { SYSTEMS } from "../../systems-under-test/registry.ts";
import type { Workload } from "../../workloads/registry.ts";
import { type CheckSettings, timeoutMsOf } from "../checkers/check-history.ts";
import { UsageError } from "../core/errors.ts";
import { readHistory } from "../history/histories.ts";
import { plantedBugDetection } from "../hunt/detection/planted-bugs.ts";
import { afterControlRun } from "../hunt/independent-seeds/control-run.ts";
import { simulate } from "../hunt/simulate.ts";
import type { RunData } from "../report/run-data.ts";
import { caseOf, recordedCase, recordedSystem } from "../run/case.ts";
import { finish } from "../run/finish.ts";
import { openRunFolder, type RunFolder, readPlan } from "../run/folder/run-folder.ts";
import { updatedReproduceCommand } from "../run/plan/updated-command.ts";
import type { System } from "../system/system.ts";

/** These options do not apply to a run, whose plan defines how it is checked. Each has its flag. */
const OF_SINGLE_CHECKERS = {
  format: "--format",
  keyIn: "--key-in",
  nilReads: "--nil-reads",
  fields: "--field",
  ops: "--op",
  totalAmount: "--total-amount",
  allowDuplicates: "--allow-duplicates",
  allowNegativeBalances: "--allow-negative-balances",
  wfrKeys: "--wfr-keys",
  sequentialKeys: "--sequential-keys",
  linearizableKeys: "--linearizable-keys",
} as const satisfies Partial<Record<keyof CheckSettings, string>>;

/**
 * Reruns all checkers of a run, and regenerates the files derived from its history.
 * @param spelling how an error names an option.
 */
export async function checkRun(
  path: string,
  options: CheckSettings & { readonly system?: System; readonly workload?: Workload },
  spelling: "flags" | "options",
): Promise<{ readonly data: RunData; readonly folder: RunFolder }> {
  for (const [name, flag] of Object.entries(OF_SINGLE_CHECKERS))
    if ((options[name as keyof CheckSettings] ?? false) !== false)
      throw new UsageError(
        `${spelling === "flags" ? flag : name}: ${path} is a run, and its plan says how to check it`,
        {
          hint: "Remove the option, or name the checker that it is for, such as --checker linearizable.",
        },
      );
  const { allowUndecided, checkerTimeout, system, workload } = options;
  const folder = openRunFolder(realpathSync(path));
  const planned = readPlan(folder);
  const plan = {
    ...planned,
    reproduce: updatedReproduceCommand(planned),
    ...(checkerTimeout !== undefined && { checkerTimeoutMs: timeoutMsOf(options) }),
    ...(allowUndecided && { allowUndecided }),
  };
  const history = await readHistory(folder.file("history.jsonl"), {
    format: "jsonl",
    keyIn: "field",
  });
  const testCase =
    (system ?? workload)
      ? caseOf(plan, system ?? recordedSystem(plan, SYSTEMS), workload)
      : await recordedCase(plan, SYSTEMS);
  const rates = plantedBugDetection(folder, testCase);
  // Without the programs, as in a bundle, nothing shows that a fault caused requests to fail for good.
  const unproven = { ...testCase, failsWithoutFaults: true };
  const checked = await afterControlRun(testCase, history, simulate).catch(() => unproven);
  return { data: await finish(folder, checked, history, null, rates), folder };
}
