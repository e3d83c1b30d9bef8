import { type FaultOutcome, faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import { errorText } from "../text/operations.ts";

/** One nemesis action (injecting or healing a fault) and its outcome. */
export interface FaultLogEntry {
  readonly time: TimeNs;
  readonly f: string;
  /** `recorded`: the completion has an unrecognized format. `unfinished`: the history has no completion. */
  readonly outcome: FaultOutcome | "recorded" | "unfinished";
  readonly target: string;
  readonly nodes: readonly string[];
  readonly description: string;
  readonly evidence: Json;
}

/**
 * Nemesis actions in time order. As in Jepsen, each action has two `info` lines: the request, then the result. Actions
 * can overlap, so lines are paired by `f`. Harness notes, which use the same process, are skipped.
 */
export function faultLog(history: History): readonly FaultLogEntry[] {
  const records = new Map(faultRecords(history).map(({ op, record }) => [op, record]));
  const notes = new Set(notedLines(history).map(({ op }) => op));
  const entries: FaultLogEntry[] = [];
  const open = new Map<string, Op>();
  for (const op of history.nemesisOps) {
    if (notes.has(op)) continue;
    const { time, f } = op;
    const record = records.get(op);
    const isEnd = record !== undefined || op.error !== undefined || open.has(f);
    if (op.type === "invoke" || !isEnd) {
      open.set(f, op);
    } else {
      open.delete(f);
      entries.push(record ? { ...record, time, f } : withoutRecord(op));
    }
  }
  for (const op of open.values())
    entries.push({ ...bare(op), outcome: "unfinished", evidence: op.value });
  return entries.sort((left, right) => left.time - right.time);
}

function withoutRecord(op: Op): FaultLogEntry {
  const outcome = op.error === undefined ? "recorded" : "failed";
  return { ...bare(op), outcome, evidence: op.value };
}

function bare({ time, f, error }: Op): Omit<FaultLogEntry, "outcome" | "evidence"> {
  const description = error === undefined ? "" : errorText(error, 400);
  return { time, f, target: "", nodes: [], description };
}
