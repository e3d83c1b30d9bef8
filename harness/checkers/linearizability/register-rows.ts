import { NEVER, REGISTER_KINDS, type RegisterRows, suspectRegisters } from "porcupine-ts";
import type { History } from "../../core/history/history.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { Numbering } from "./numbering.ts";
import { casValues, deletedValue, hasOtherValue, unknownOperation } from "./translate.ts";

const { cas, differs, nothing, read, write } = REGISTER_KINDS;

const REGISTER_OPERATIONS: readonly string[] = ["read", "write", "cas", "delete"];

/**
 * A register history as numbers, with the rows of `History.columns`. A register is a key code, and `callAt` and
 * `returnAt` are positions of lines. A delete is a write, and a failed cas that reports the value it found is a read.
 */
export interface HistoryRows extends RegisterRows {
  /** The value that a delete writes. */
  readonly deleted: Json;
  /** The registers on which a cas failed although it found the expected value. No order explains that. */
  readonly impossible: ReadonlySet<number>;
}

/** The registers that the zone algorithm has proven linearizable. */
export interface ProvenRegisters {
  /** By key code. The other registers are illegal, or need a search. */
  readonly isProven: Uint8Array;
  readonly areAllProven: boolean;
  /** The number of proven registers that an operation constrains, and the number of those operations. */
  readonly registerCount: number;
  readonly operationCount: number;
}

/** Memoized. @throws UsageError for an operation that registers do not support. */
export const historyRows = viewForInitial(rowsOf);

/** Memoized. @throws as {@link historyRows}. */
export const provenRegisters = viewForInitial(prove);

/** Like `History.view`, for a view that also depends on the initial value of the registers. */
export function viewForInitial<T>(
  make: (history: History, initial: Json) => T,
): (history: History, initial: Json) => T {
  const newViews = () => new Map<string, T>();
  return (history, initial) => {
    const views = history.view(newViews);
    const name = canonicalJson(initial);
    if (!views.has(name)) views.set(name, make(history, initial));
    return views.get(name) as T;
  };
}

function rowsOf(history: History, initial: Json): HistoryRows {
  const { columns, lines } = history;
  const { count } = columns;
  const numbers = () => new Int32Array(count);
  const [register, value, from] = [numbers(), numbers(), numbers()];
  const [callAt, returnAt] = [numbers(), numbers()];
  const kind = new Uint8Array(count).fill(nothing);
  const impossible = new Set<number>();
  const deleted = deletedValue(history, initial);
  const values = new Numbering(4 * count);
  values.numberOf(initial);
  for (let row = 0; row < count; row++) {
    const invoke = columns.invoke(row);
    const completion = columns.completion(row);
    const outcome = columns.outcome(row);
    const f = lines.f(invoke);
    register[row] = lines.keyCode(invoke);
    callAt[row] = invoke;
    returnAt[row] = outcome === "ok" || outcome === "fail" ? completion : NEVER;
    if (f === "read") {
      if (outcome !== "ok") continue;
      kind[row] = read;
      value[row] = values.numberOf(lines.value(completion));
    } else if (f === "write" || f === "delete") {
      if (outcome === "fail") continue;
      kind[row] = write;
      value[row] = values.numberOf(f === "write" ? lines.value(invoke) : deleted);
    } else {
      const pair = pairAt(history, invoke);
      const expected = values.numberOf(pair[0]);
      if (outcome !== "fail") {
        kind[row] = cas;
        from[row] = expected;
        value[row] = values.numberOf(pair[1]);
      } else if (hasOtherValue({ type: outcome, error: lines.error(completion) })) {
        const observed = lines.observed(completion);
        kind[row] = observed === undefined ? differs : read;
        value[row] = observed === undefined ? expected : values.numberOf(observed);
        if (observed !== undefined && value[row] === expected)
          impossible.add(lines.keyCode(invoke));
      }
    }
  }
  const counts = { count, registerCount: lines.keyCodes, valueCount: values.count };
  return { ...counts, register, kind, value, from, callAt, returnAt, deleted, impossible };
}

/** @throws UsageError unless the line is a cas of `[from, to]`. */
function pairAt(history: History, at: number): readonly [Json, Json] {
  const value = history.lines.value(at);
  if (history.lines.f(at) !== "cas")
    throw unknownOperation(history.opAt(at), "register", REGISTER_OPERATIONS);
  const isPair = Array.isArray(value) && value.length === 2;
  return isPair ? (value as [Json, Json]) : casValues(history.opAt(at));
}

function prove(history: History, initial: Json): ProvenRegisters {
  const rows = historyRows(history, initial);
  const suspects = [...suspectRegisters(rows), ...rows.impossible];
  const isProven = new Uint8Array(rows.registerCount).fill(1);
  for (const register of suspects) isProven[register] = 0;
  const isCounted = new Uint8Array(rows.registerCount);
  let registerCount = 0;
  let operationCount = 0;
  for (let row = 0; row < rows.count; row++) {
    const register = rows.register[row] as number;
    if (rows.kind[row] === nothing || isProven[register] === 0) continue;
    operationCount++;
    if (isCounted[register] === 0) registerCount++;
    isCounted[register] = 1;
  }
  return { isProven, areAllProven: suspects.length === 0, registerCount, operationCount };
}
