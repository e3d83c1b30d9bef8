// Checks the longest prefix of each history that the checker accepts in this process's heap, and prints the results as JSON.
// Usage: node check-in-small-heap.ts '[{"file": "...", "checkers": ["..."], "options": {}}]'

import { collectGarbage, HeapShortage } from "../../core/heap.ts";
import type { History } from "../../core/history/history.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { readHistory } from "../../history/reading/read-history.ts";
import type { HistoryOptions } from "../file/check-options.ts";
import { selectCheckers } from "../file/selected-checkers.ts";

interface Job {
  readonly file: string;
  readonly checkers: readonly string[];
  readonly options: HistoryOptions;
}

async function run({ checkers, file, options }: Job): Promise<void> {
  const whole = await readHistory(file, { name: file });
  for (const name of checkers)
    for (let lines = whole.lineCount; ; lines = Math.floor(0.8 * lines)) {
      const { reason = "", valid } = await resultOf(whole.before(lines), name, options);
      if (reason.includes("--max-old-space-size")) continue;
      console.log(JSON.stringify({ name, valid, reason: reason.slice(0, 200), lines }));
      break;
    }
}

async function resultOf(history: History, name: string, options: HistoryOptions) {
  try {
    const selected = await selectCheckers(history, { ...options, checkers: [name] }, null);
    return (await selected.check(history)).results[name] as CheckerResult;
  } catch (thrown) {
    // Finding the type of the data can already need too much heap.
    if (thrown instanceof HeapShortage) return { valid: "unknown", reason: thrown.hint ?? "" };
    throw thrown;
  }
}

for (const job of JSON.parse(process.argv[2] ?? "[]") as readonly Job[]) {
  await run(job);
  collectGarbage();
}
