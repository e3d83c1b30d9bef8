import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../../core/errors.ts";

/** History files in order of preference. An aborted test leaves only the log. */
const HISTORIES = ["history.edn", "history.txt", "jepsen.log"].flatMap((name) => [
  name,
  `${name}.gz`,
]);

/**
 * Finds the history in a Jepsen or Maelstrom test folder: `store/<test>/<time>`, or a link to it.
 * @throws UsageError that suggests another folder or file.
 */
export function historyFileIn(folder: string): string {
  const names = readdirSync(folder);
  const isThere = (name: string) =>
    names.includes(name) && statSync(join(folder, name), { throwIfNoEntry: false })?.size !== 0;
  const found = HISTORIES.find(isThere);
  if (found !== undefined) return join(folder, found);
  throw new UsageError(`The folder ${folder} contains no history`, {
    hint: hintFor(folder, names),
  });
}

function hintFor(folder: string, names: readonly string[]): string {
  if (names.includes("latest")) return `Give the folder of one test: ${join(folder, "latest")}.`;
  if (names.includes("test.jepsen")) return TEST_JEPSEN;
  if (names.includes("history.bincode") || names.some((name) => /^T\d+\.log$/.test(name)))
    return BINARY_SESSIONS;
  return "Runs are two levels below results: results/<system>-<workload>/<time>-seed<seed>. Jepsen's tests are in store/<test>/<time>.";
}

/** The hint for Jepsen's binary format. */
export const TEST_JEPSEN =
  'test.jepsen is internal to Jepsen. To export a history.edn, run this in `lein repl`: (require \'[jepsen.store :as s]) (s/write-history! (s/test "<folder>")).';

/** The hint for the binary files of dbcop and Cobra. */
export const BINARY_SESSIONS =
  "Convert the binary history to text: `awdit convert --from-format cobra <folder> history.txt`. For dbcop files, use `--from-format dbcop`.";
