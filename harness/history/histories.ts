// The entry for history files. `HistoryWriter` writes a run's history, and `readHistoryFile` reads it back.
// `readHistory` also reads the formats of other tools.

import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../core/errors.ts";
import { FORMATS } from "./formats/index.ts";
import { historyFileIn } from "./formats/jepsen/store-folder.ts";

export { readHistoryFile } from "./history-file.ts";
export { HistoryWriter } from "./history-writer.ts";
export { jsonIn } from "./reading/json-entry.ts";
export { KEY_PLACES } from "./reading/keys.ts";
export { readHistory } from "./reading/read-history.ts";

/**
 * The history file at a path, which can also be the folder of a run or of a Jepsen test.
 * @throws UsageError if there is none.
 */
export function historyFileAt(given: string): string {
  if (!existsSync(given))
    throw new UsageError(`There is no history at ${given}`, {
      hint: "Give a run folder, such as results/latest, or a history file.",
    });
  const path = realpathSync(given);
  if (!statSync(path).isDirectory()) return path;
  const ofRun = join(path, "history.jsonl");
  if (readdirSync(path).sort().join() === "plan.json,verdict.json")
    throw new UsageError(
      `${given} has only a plan and a verdict, as a run that its hunt has pruned`,
      {
        hint: "Repeat it with faultline replay. To keep every history, hunt with --no-prune.",
      },
    );
  return existsSync(ofRun) ? ofRun : historyFileIn(path);
}

/** The formats that `readHistory` accepts. */
export const FORMAT_NAMES: readonly string[] = FORMATS.map(({ name }) => name);
