import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { UsageError } from "../../../core/errors.ts";
import { groupBy, History } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import { NEMESIS } from "../../../core/ids.ts";
import { wordOf } from "../../../core/values/exact.ts";
import { jsonEqual } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import { readHistory } from "../../reading/read-history.ts";

/**
 * Maelstrom writes its final polls to `history.edn` without their results. This takes them from the `history.txt` next to it.
 * That file cannot be checked in its place, because it has neither times nor seeks.
 */
export async function withPollResults(
  history: History,
  path: string,
): Promise<{ readonly history: History; readonly warnings: readonly string[] }> {
  const file = basename(path).startsWith("history.edn") ? textFileIn(dirname(path)) : undefined;
  if (file === undefined || !history.ops.some(lacksResult)) return { history, warnings: [] };
  try {
    const ops = completed(history.ops, (await readHistory(file)).ops, file);
    const count = history.ops.filter(lacksResult).length - ops.filter(lacksResult).length;
    const note = `Took the results of ${plural(count, "poll")} from ${basename(file)}, because ${basename(path)} lacks them.`;
    return { history: new History(ops, history.facts), warnings: count === 0 ? [] : [note] };
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown;
    return {
      history,
      warnings: [`Cannot fill in the missing results of polls: ${thrown.message}`],
    };
  }
}

function textFileIn(folder: string): string | undefined {
  return ["history.txt", "history.txt.gz"].map((name) => join(folder, name)).find(existsSync);
}

function lacksResult({ f, type, value }: Op): boolean {
  if (type !== "ok" || (f !== "poll" && f !== "txn") || !Array.isArray(value)) return false;
  return value.some((it) => Array.isArray(it) && it.length === 1 && wordOf(it[0]) === "poll");
}

/** Matches the lines of each process, because reading sorts a file with times. @throws UsageError if they differ. */
function completed(ops: readonly Op[], textOps: readonly Op[], file: string): readonly Op[] {
  const remaining = groupBy(textOps.toReversed(), ({ process }) => process);
  return ops.map((op) => {
    if (op.process === NEMESIS) return op;
    const other = remaining.get(op.process)?.pop();
    const isSame = other?.f === op.f && other.type === op.type;
    if (!isSame || (op.f === "send" && !jsonEqual(other.value, op.value)))
      throw new UsageError(`${file} has other operations for process ${op.process}.`);
    return lacksResult(op) ? { ...op, value: other.value } : op;
  });
}
