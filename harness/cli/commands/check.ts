import { checkHistory, checkInput, selectsCheckers } from "../../checkers/check-history.ts";
import { skippedItemText } from "../../core/history/skipped.ts";
import { asJson } from "../../core/text/as-json.ts";
import { historyFileAt } from "../../history/histories.ts";
import { flagsOf } from "../../options/parse-options.ts";
import { isRunFolder } from "../../run/folder/run-folder.ts";
import { CHECK_FLAGS, type CheckFlags, optionsIn } from "../check/check-flags.ts";
import { printReport } from "../check/check-report.ts";
import type { Command } from "../command.ts";
import { type ExitCode, exitCodeOf } from "../exit-code.ts";
import { declareFlags } from "../flags.ts";
import { print, printStatus } from "../output.ts";

export const checkCommand: Command = {
  builder: (yargs) =>
    declareFlags(yargs, CHECK_FLAGS)
      .example("$0 check results/latest", "check a run again, even one that was killed")
      .example("$0 check etcd.log --model cas-register", "check a Jepsen history")
      .example(
        "$0 check etcd.log --checker ladder --claims sequential",
        "show which consistency models hold, and require sequential consistency",
      )
      .example(
        "$0 check history.edn --checker rw-register --wfr-keys --consistency-models snapshot-isolation",
        "check register transactions, as Elle does",
      )
      .example(
        "tail -n +1 -f history.jsonl | $0 check -",
        "check a growing history, and stop at the first violation",
      ),
  handler: async (argv) => {
    process.exitCode = await check(flagsOf("check")(CHECK_FLAGS, argv));
  },
};

async function check(flags: CheckFlags): Promise<ExitCode> {
  const { history, json } = flags;
  const options = optionsIn(flags);
  // yargs parses a lone dash as an empty string.
  if (history === "")
    return printReport(json, "stdin", await checkInput(process.stdin, options, printStatus));
  if (!isRunFolder(history) || selectsCheckers(options)) {
    const file = historyFileAt(history);
    return printReport(json, file, await checkHistory(file, options));
  }
  // Imported lazily: the report code is slow to load, and checking a file does not need it.
  const { checkRun } = await import("../../api/check-run.ts");
  const { printSummary, printProblems } = await import("../print-summary.ts");
  const { data, folder } = await checkRun(history, options, "flags");
  for (const skipped of data.history.facts.setAside)
    printStatus(`Not checked: ${skippedItemText(skipped)}`);
  if (json) print(asJson(data.verdict));
  else printSummary(data, folder);
  printProblems(data.verdict);
  return exitCodeOf(data.verdict);
}
