import { skippedItemText } from "../../core/history/skipped.ts";
import { asJson } from "../../report/text/as-json.ts";
import { checkHistory, checkInput, historyFileAt } from "../../run/check/check-history.ts";
import { selectsCheckers } from "../../run/check/check-options.ts";
import { isRunFolder } from "../../run/folder/run-folder.ts";
import { type CheckFlags, FORMAT_NAMES, optionsIn, parseCheckFlags } from "../check/check-flags.ts";
import { printReport } from "../check/check-report.ts";
import type { Command } from "../command.ts";
import { type ExitCode, exitCodeOf } from "../exit-code.ts";
import { declareFlagGroups, toggle, valued } from "../flags.ts";
import { print, printStatus } from "../output.ts";

export const checkCommand: Command = {
  builder: (yargs) =>
    declareFlagGroups(yargs, FLAG_GROUPS)
      .positional("history", {
        describe: "a run folder (results/latest), a Jepsen store folder, a file, or - for stdin",
        type: "string",
      })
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
    process.exitCode = await check(parseCheckFlags(argv));
  },
};

const FLAG_GROUPS = {
  Checker: {
    checker: valued(
      "the checker to use [default: chosen from the data; for a run, all its checkers]",
    ),
    model: valued("the data type for the linearizable checker [default: chosen from the data]"),
    claims: valued(
      "consistency models that must hold, for ladder, set-full and counter [default: the run's claims]",
    ),
    initial: valued("the initial value or the initial balances, as JSON [default: null]"),
    "nil-reads": valued(
      "how to treat a read of null from a register that never holds null: unknown (skip it) or value (check it) [default: unknown]",
    ),
    "checker-timeout": valued(
      "time limit for the checker, in seconds [default: the run's limit, or 60]",
    ),
  },
  Input: {
    format: valued(`${FORMAT_NAMES.join(", ")} [default: detected]`),
    "key-in": valued(
      "where the keys are: field, or value for [key value] pairs [default: detected]",
    ),
    field: valued(
      "NAME=FIELD: read NAME from a field of the file, as in key=register; ignore=FIELD ignores a field (repeatable)",
      { type: "string" },
    ),
    op: valued("OLD=NEW: rename an operation of the file, as in increment=add (repeatable)", {
      type: "string",
    }),
  },
  Transactions: {
    "consistency-models": valued(
      "transaction models that must hold [default: strict-serializable]",
    ),
    // These three flags have Elle's names.
    "wfr-keys": toggle("rw-register: assume that writes follow reads within a transaction"),
    "sequential-keys": toggle("rw-register: assume that each key is sequentially consistent"),
    "linearizable-keys": toggle("rw-register: assume that each key is linearizable"),
    "allow-negative-balances": { type: "boolean", describe: "bank: allow overdrawn accounts" },
    "total-amount": valued("bank: the sum of all balances"),
  },
  Output: { json: toggle("print JSON on stdout") },
} as const;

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
