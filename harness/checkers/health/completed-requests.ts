import { faultCover } from "../../core/faults/fault-cover.ts";
import { faultRecords, faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import { operationTypeAt } from "../../core/history/operation-types.ts";
import type { Outcome } from "../../core/history/served.ts";
import type { NodeId } from "../../core/ids.ts";

export interface CompletedRequest extends Outcome {
  readonly row: number;
  readonly operationType: string;
  /** Empty if the history names none. */
  readonly node: NodeId;
  /** Whether no fault was active during this request, or since the previous one was sent. */
  readonly isCalm: boolean;
}

/** The completed operations of a history, in the order of their invocations. */
export function* completedRequests(history: History): Iterable<CompletedRequest> {
  const { columns, lines } = history;
  const isDisturbed = faultCover(history.view(disturbancesIn));
  let previousNs = 0;
  for (let row = 0; row < columns.count; row++) {
    const type = columns.outcome(row);
    if (type === "open") continue;
    yield {
      row,
      type,
      error: lines.error(columns.completion(row)),
      operationType: operationTypeAt(lines, columns.invoke(row)),
      node: lines.node(columns.completion(row)) ?? "",
      isCalm: !isDisturbed(previousNs, columns.endNs(row)),
    };
    previousNs = columns.startNs(row);
  }
}

function disturbancesIn(history: History) {
  const records = faultRecords(history);
  // An injection that was not verified may still have had an effect.
  const unverified = records.flatMap(({ op, record: { fault, outcome, phase } }, at) => {
    if (phase !== "start" || outcome !== "failed") return [];
    const heal = records
      .slice(at)
      .find(({ record }) => record.fault === fault && record.phase === "stop");
    return { fromNs: op.time, toNs: heal?.op.time ?? null };
  });
  const noted = notedLines(history).flatMap(({ note, op }) => {
    // An exit is a failure of its own, or the result of a fault.
    const isExit =
      note.note === "supervised-exit" ||
      (note.note === "incident" && ["exited", "restarted", "infrastructure"].includes(note.kind));
    return isExit || (note.note === "call" && note.fault) ? { fromNs: op.time, toNs: op.time } : [];
  });
  return [...faultWindows(history), ...unverified, ...noted];
}
