import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../../core/errors.ts";

/** The files that hold the history, best first: the log alone is there when a test broke off. */
const HISTORIES = ["history.edn", "history.txt", "jepsen.log"].flatMap((name) => [
  name,
  `${name}.gz`,
]);

/**
 * The history in a folder that Jepsen or Maelstrom keeps a test in: `store/<test>/<time>`, or a link to it.
 *
 * @throws UsageError that says which folder or file to give instead.
 */
export function historyFileIn(folder: string): string {
  const names = readdirSync(folder);
  const isThere = (name: string) =>
    names.includes(name) && statSync(join(folder, name), { throwIfNoEntry: false })?.size !== 0;
  const found = HISTORIES.find(isThere);
  if (found !== undefined) return join(folder, found);
  throw new UsageError(`${folder} is a folder without a history in it`, {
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

/** Jepsen's own binary format. */
export const TEST_JEPSEN =
  'Jepsen writes test.jepsen for itself. `lein repl` makes a history.edn of it: (require \'[jepsen.store :as s]) (s/write-history! (s/test "<folder>")).';

/** The binary files of dbcop and Cobra. */
export const BINARY_SESSIONS =
  "Binary histories of Cobra and dbcop are read as text: `awdit convert --from-format cobra <folder> history.txt`, or `dbcop`.";
