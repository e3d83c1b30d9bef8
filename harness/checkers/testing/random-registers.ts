import fc from "fast-check";
import type { History } from "../../core/history/history.ts";
import {
  isAmbiguous,
  type RegisterHistory,
} from "../consistency/register-history/register-history.ts";
import { registerHistoryOf } from "../consistency/register-history/register-history-of.ts";
import { interleaved, type PlannedOp, type Turn, turnsOf } from "./interleaved.ts";

export interface RandomRegisters {
  readonly processes: number;
  readonly keys: number;
  readonly maxTurns: number;
  /** Whether there are compare-and-sets. */
  readonly cas: boolean;
}

/**
 * Generates histories of a few registers in which each value is written once. Most reads return a value that was
 * already written, and old values are as likely as recent ones.
 */
export function randomRegisters(options: RandomRegisters): fc.Arbitrary<History> {
  const { keys, cas } = options;
  const action = fc.record({
    f: fc.constantFrom("read", "read", "write", ...(cas ? ["cas"] : [])),
    key: fc.nat({ max: keys - 1 }),
    /** The index of the value to read. `withValues` replaces it with that value. */
    value: fc.nat({ max: 5 }),
    type: fc.constantFrom<PlannedOp["type"]>("ok", "ok", "ok", "ok", "fail", "info"),
  });
  return turnsOf(action, options).map((turns) => interleaved(withValues(turns)));
}

/** Converts a history with unique values to a {@link RegisterHistory}. */
export function registersOf(history: History): RegisterHistory {
  const registers = registerHistoryOf(history);
  if (isAmbiguous(registers)) throw new Error(registers.ambiguous);
  return registers;
}

/** Each write writes its position. Each read returns one of the writes invoked before the read completes. */
function withValues(turns: readonly Turn[]): readonly Turn[] {
  const result = [...turns];
  const begunAt = new Map<number, number>();
  const written = new Map<PlannedOp["key"], number[]>();
  for (const [place, { process, action }] of turns.entries()) {
    const began = begunAt.get(process);
    if (began === undefined) {
      begunAt.set(process, place);
      const own = written.get(action.key) ?? [];
      if (action.f !== "read") written.set(action.key, [...own, place + 1]);
      const value = action.f === "read" ? null : place + 1;
      const seen = own[(action.value as number) - 1] ?? null;
      result[place] = {
        process,
        action: { ...action, value: action.f === "cas" ? [seen, place + 1] : value },
      };
      continue;
    }
    begunAt.delete(process);
    const { action: begun } = turns[began] as Turn;
    if (begun.f !== "read") continue;
    const seen = written.get(begun.key)?.[(begun.value as number) - 1] ?? null;
    result[began] = { process, action: { ...begun, value: null, result: seen } };
  }
  return result;
}
