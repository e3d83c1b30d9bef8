// The entry for checking a history from any tool: read it, choose the checker that fits its operations, and check it.

import type { Readable } from "node:stream";
import type { History } from "../core/history/history.ts";
import { withPollResults } from "../history/formats/jepsen/poll-results.ts";
import { jsonl } from "../history/formats/jsonl.ts";
import type { Names } from "../history/reading/format.ts";
import { type ReadOptions, readHistory } from "../history/reading/read-history.ts";
import { checkAllReadings, commandNames } from "./file/all-readings.ts";
import { givenIn, type HistoryOptions, timeoutMsOf } from "./file/check-options.ts";
import { checkStream } from "./file/check-stream.ts";
import { REGISTERS } from "./file/data-type.ts";
import { namesOf } from "./file/given-options.ts";
import { namesObjectModels, withObjectModels } from "./file/object-models.ts";
import { type HistoryReport, namedCheckers, selectCheckers } from "./file/selected-checkers.ts";
import { type CheckedHistory, surveyFile, surveyFor } from "./file/survey-file.ts";
import { unwrapped, withUnwrapHint } from "./file/wrapped-results.ts";
import { LINEARIZABLE } from "./linearizability/linearizable.ts";

export { type CheckSettings, type Claims, selectsCheckers } from "./file/check-options.ts";
export { type Chosen, chosenText } from "./file/choose-checker.ts";
export { type HistoryOptions, type HistoryReport, timeoutMsOf };

/**
 * Checks a history file. `faultline check` and the API's `check` both end here.
 * @throws UsageError for a malformed history, for data that fits no single checker, and for an unused option that could
 * change the verdict.
 */
export function checkHistory(file: string, options: HistoryOptions): Promise<HistoryReport> {
  return checkFile(file, file, options);
}

/** Like {@link checkHistory}, for a stream. A stream of register operations is checked as it arrives. */
export async function checkInput(
  input: Readable,
  options: HistoryOptions,
  printStatus: (message: string) => void,
): Promise<HistoryReport> {
  const { initial = null } = options;
  const streams = mayStream(options) && (options.format ?? jsonl.name) === jsonl.name;
  const checked = await checkStream({
    input,
    initial,
    checkFile: (path, name) => checkFile(path, name, options),
    reading: readingOf(options),
    printStatus,
    survey: streams ? surveyFor(options, initial, timeoutMsOf(options)) : null,
  });
  return "results" in checked ? checked : reportOnRegisters(checked, options);
}

function checkFile(path: string, name: string, options: HistoryOptions): Promise<HistoryReport> {
  return checkAllReadings(options, (names) => checkReading(path, name, { ...options, ...names }));
}

async function checkReading(
  path: string,
  name: string,
  options: HistoryOptions & Names,
): Promise<HistoryReport> {
  if (mayStream(options)) {
    const check = async (history: History) => {
      const { results } = await (await selectCheckers(REGISTERS, options, null)).check(history);
      return results[LINEARIZABLE.name] as CheckedHistory["result"];
    };
    const { initial = null } = options;
    const timeoutMs = timeoutMsOf(options);
    const surveyed = await surveyFile({ path, name, flags: options, initial, timeoutMs, check });
    if (surveyed !== null) return reportOnRegisters(surveyed, options);
  }
  const { unwrap, ...fields } = options.fields ?? {};
  const recorded = await readHistory(path, { ...options, fields, name });
  const { history: read, warnings } = await withPollResults(recorded, path);
  const ops = commandNames(read, options);
  if (!ops) {
    const history = unwrap === undefined ? read : unwrapped(read, unwrap);
    try {
      const { check } = await selectCheckers(history, withObjectModels(history, options), path);
      const report = await check(history);
      return { ...report, warnings: [...report.warnings, ...warnings] };
    } catch (thrown) {
      throw withUnwrapHint(thrown, history);
    }
  }
  const report = await checkFile(path, name, { ...options, ops });
  const flags = Object.entries(ops).map((pair) => `--op ${pair.join("=")}`);
  return { ...report, warnings: [...report.warnings, `Assuming ${flags.join(" ")}.`] };
}

async function reportOnRegisters(
  { operationCount, result }: CheckedHistory,
  options: HistoryOptions,
): Promise<HistoryReport> {
  const { report } = await selectCheckers(REGISTERS, options, null);
  return report({ [LINEARIZABLE.name]: result }, operationCount);
}

function readingOf({ fields, format, keyIn, ops }: HistoryOptions): ReadOptions {
  return { fields, format, keyIn, ops };
}

/**
 * Whether a history of registers would go to `linearizable`, which can check it without holding it in memory.
 * @throws UsageError for invalid options, before a long file is read.
 */
function mayStream(options: HistoryOptions): boolean {
  if (namesObjectModels(options) || options.fields?.unwrap !== undefined) return false;
  const named = namedCheckers(options);
  if (options.checkers !== undefined)
    return options.checkers.length === 1 && named[0] === LINEARIZABLE;
  return namesOf(givenIn(options)).every((option) => LINEARIZABLE.uses?.includes(option));
}
