import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { UsageError } from "../../core/errors.ts";
import { skippedItemText } from "../../core/history/skipped.ts";
import { readHistory } from "../../history/reading/read-history.ts";
import { plantedBugDetection } from "../../hunt/detection/planted-bugs.ts";
import { asJson } from "../../report/text/as-json.ts";
import { recordedCase } from "../../run/case.ts";
import { finish } from "../../run/finish.ts";
import { openRunFolder, readPlan } from "../../run/folder/run-folder.ts";
import { updatedReproduceCommand } from "../../run/plan/updated-command.ts";
import { type ExitCode, exitCodeOf } from "../exit-code.ts";
import { print, printStatus } from "../output.ts";
import { printProblems, printSummary } from "../print-summary.ts";
import type { CheckFlags } from "./check-flags.ts";

/** Reruns all checkers of a run, and regenerates the files derived from its history. */
export async function checkRun(path: string, flags: CheckFlags): Promise<ExitCode> {
  rejectSingleCheckerFlags(flags);
  const folder = openRunFolder(path);
  const planned = readPlan(folder);
  const { checkerTimeout } = flags;
  const plan = {
    ...planned,
    reproduce: updatedReproduceCommand(planned),
    ...(checkerTimeout === undefined
      ? {}
      : { checkerTimeoutMs: Math.round(checkerTimeout * 1_000) }),
  };
  const history = await readHistory(folder.file("history.jsonl"), {
    format: "jsonl",
    keyIn: "field",
  });
  for (const skipped of history.facts.setAside)
    printStatus(`Not checked: ${skippedItemText(skipped)}`);
  const testCase = await recordedCase(plan, SYSTEMS);
  const rates = plantedBugDetection(folder, testCase);
  const data = await finish(folder, testCase, history, null, rates);
  if (flags.json) print(asJson(data.verdict));
  else printSummary(data, folder);
  printProblems(data.verdict);
  return exitCodeOf(data.verdict);
}

/** These flags do not apply to a run, whose plan defines how it is checked. */
function rejectSingleCheckerFlags(flags: CheckFlags): void {
  const given = Object.entries({
    "--model": flags.model,
    "--initial": flags.initial,
    "--format": flags.format,
    "--key-in": flags.keyIn,
    "--nil-reads": flags.nilReads,
    "--field": flags.field && true,
    "--op": flags.op && true,
    "--total-amount": flags.totalAmount,
    "--allow-negative-balances": flags.allowNegativeBalances || undefined,
    "--wfr-keys": flags.wfrKeys || undefined,
    "--sequential-keys": flags.sequentialKeys || undefined,
    "--linearizable-keys": flags.linearizableKeys || undefined,
  }).find(([, value]) => value !== undefined);
  if (given === undefined) return;
  const [flag, value] = given;
  throw new UsageError(
    `${value === true ? flag : `${flag} ${value}`}: ${flags.history} is a run, and its plan says how to check it`,
    {
      hint: "Remove the option, or name the checker that it is for, such as --checker linearizable.",
    },
  );
}
