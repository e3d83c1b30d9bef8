import { messageOf, UsageError } from "../core/errors.ts";
import { History } from "../core/history/history.ts";
import type { Op } from "../core/history/op.ts";
import { forEachLine } from "./file-lines.ts";
import { isWholeJson, parseHistoryLine } from "./history-line.ts";

export interface RecordedHistory {
  readonly history: History;
  /** The size of the last line if a crash truncated it. Such a line is skipped. */
  readonly tornBytes: number;
}

/**
 * Reads a history.jsonl. If its writer was killed, a truncated last line is skipped.
 * @throws UsageError if any other line is not an operation, or if the file cannot be read.
 */
export function readHistoryFile(path: string): RecordedHistory {
  const ops: Op[] = [];
  let lineCount = 0;
  const take = (line: string) => {
    lineCount++;
    if (line.trim() !== "") ops.push(parseHistoryLine(line, path, lineCount, ops.at(-1)));
  };
  const rest = restAfterLines(path, take);
  const last = rest.toString("utf8");
  const isTorn = last.trim() !== "" && !isWholeJson(last);
  if (!isTorn) take(last);
  return { history: new History(ops), tornBytes: isTorn ? rest.length : 0 };
}

function restAfterLines(path: string, take: (line: string) => void): Buffer {
  try {
    return forEachLine(path, take);
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(`Cannot read the history ${path}: ${messageOf(cause)}`, {
      cause,
      hint: "Give a history file, or the folder of a run.",
    });
  }
}
