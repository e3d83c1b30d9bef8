import { existsSync, realpathSync, statSync } from "node:fs";
import { UsageError } from "../../core/errors.ts";
import { historyFileIn } from "../../history/formats/jepsen/store-folder.ts";
import { isRunFolder, openRunFolder } from "../../run/folder/run-folder.ts";
import { type CheckFlags, FORMAT_NAMES, parseCheckFlags } from "../check/check-flags.ts";
import { checkHistory } from "../check/check-history.ts";
import type { Command } from "../command.ts";
import type { ExitCode } from "../exit-code.ts";

export const checkCommand: Command = {
  builder: (yargs) =>
    yargs
      .positional("history", {
        describe: "a run folder (results/latest), a test of Jepsen's store, a file, or - for stdin",
        type: "string",
      })
      .option("checker", {
        describe: "the checker to use [default: chosen from the data; all of a run's]",
        requiresArg: true,
      })
      .option("claims", {
        describe:
          "consistency models that must hold, for ladder, set-full, counter [default: the run's]",
        requiresArg: true,
      })
      .option("consistency-models", {
        describe: "models of transactions that must hold [default: strict-serializable]",
        requiresArg: true,
      })
      .options(ASSUMPTIONS)
      .options(BANK)
      .options(MAPPINGS)
      .option("model", {
        describe: "the data type for the linearizable checker [default: chosen from the data]",
        requiresArg: true,
      })
      .option("initial", {
        describe: "value before the first write, or the first balances, as JSON [default: null]",
        requiresArg: true,
      })
      .option("format", {
        describe: `${FORMAT_NAMES.join(", ")} [default: guessed]`,
        requiresArg: true,
      })
      .option("key-in", {
        describe: "where keys are: field, or value as [k v] [default: found out]",
        requiresArg: true,
      })
      .option("nil-reads", {
        describe:
          "a read of null where registers never hold it: unknown, or a value [default: unknown]",
        requiresArg: true,
      })
      .option("checker-timeout", {
        describe: "seconds that it may take [default: the run's; 60]",
        requiresArg: true,
      })
      .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" })
      .example("$0 check results/latest", "judge a run again, also one that was killed")
      .example("$0 check etcd.log --model cas-register", "a history of Jepsen's")
      .example(
        "$0 check etcd.log --checker ladder --claims sequential",
        "which consistency models hold, and whether that one does",
      )
      .example(
        "$0 check history.edn --checker rw-register --wfr-keys --consistency-models snapshot-isolation",
        "transactions on registers, as Elle judges them",
      )
      .example(
        "tail -n +1 -f history.jsonl | $0 check -",
        "judge it while it grows, until the first violation",
      ),
  handler: async (argv) => {
    process.exitCode = await check(parseCheckFlags(argv));
  },
};

const assumption = (describe: string) => ({ type: "boolean", default: false, describe }) as const;

/** Elle's names. */
const ASSUMPTIONS = {
  "wfr-keys": assumption(
    "rw-register: take it that who reads a key and then writes it, writes later",
  ),
  "sequential-keys": assumption("rw-register: take it that each key is sequentially consistent"),
  "linearizable-keys": assumption("rw-register: take it that each key is linearizable"),
} as const;

const BANK = {
  "allow-negative-balances": { type: "boolean", describe: "bank: accounts may be overdrawn" },
  "total-amount": { describe: "bank: the sum of all balances", requiresArg: true },
} as const;

const mapping = (describe: string) => ({ type: "string", requiresArg: true, describe }) as const;

const MAPPINGS = {
  field: mapping("NAME=FIELD: read NAME from a field of the file, as in key=register; repeatable"),
  op: mapping("THEIRS=OURS: rename an operation of the file, as in increment=add; repeatable"),
} as const;

async function check(flags: CheckFlags): Promise<ExitCode> {
  // yargs makes an empty text of a lone dash.
  if (flags.history === "") return checkHistory(flags, null);
  if (!existsSync(flags.history))
    throw new UsageError(`There is no history at ${flags.history}`, {
      hint: "Give the folder of a run, such as results/latest, or a history file.",
    });
  const path = realpathSync(flags.history);
  const { checker, claims, consistencyModels } = flags;
  const saysHow = [checker, claims, consistencyModels].some((flag) => flag !== undefined);
  if (!saysHow && isRunFolder(path)) {
    // Reports are much to load for those who check a file.
    const { checkRun } = await import("../check/check-run.ts");
    return checkRun(path, flags);
  }
  const file = isRunFolder(path) ? openRunFolder(path).file("history.jsonl") : path;
  return checkHistory(flags, statSync(file).isDirectory() ? historyFileIn(file) : file);
}
