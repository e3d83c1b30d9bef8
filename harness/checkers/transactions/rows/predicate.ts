import type { Op } from "../../../core/history/op.ts";
import { wrongLine } from "../../../core/history/wrong-line.ts";
import { wholeNumberOf, wordOf } from "../../../core/values/exact.ts";
import { canonicalJson, isJsonArray, type Json, jsonEqual } from "../../../core/values/json.ts";

/** Something that is computed from the value of a row, like the column of an index. */
export interface Column {
  readonly name: string;
  of(value: Json): Json;
}

/** Selects the rows whose column equals `from`, or is a number from `from` to `to`. */
export class Predicate {
  readonly text: string;
  readonly column: Column;
  readonly from: Json;
  readonly to: Json;

  constructor(text: string, column: Column, from: Json, to = from) {
    this.text = text;
    this.column = column;
    this.from = from;
    this.to = to;
  }

  /** An absent row, whose value is null, matches no predicate. */
  matches(value: Json): boolean {
    return value !== null && this.covers(this.column.of(value));
  }

  covers(cell: Json): boolean {
    if (this.from === this.to) return cell === this.from;
    return typeof cell === "number" && cell >= Number(this.from) && cell <= Number(this.to);
  }
}

/** Whether a write found its row. Like a predicate that omitted a row, it shows only which versions the row did not have. */
export class Lookup extends Predicate {
  readonly isFound: boolean;
  /** False for an update or a delete that found no row. */
  readonly isWritten: boolean;

  constructor(write: "an update" | "a delete" | "an insert", isFound: boolean) {
    super(write, { name: "lookup", of: () => null }, null);
    this.isFound = isFound;
    this.isWritten = isFound || write === "an insert";
  }

  override matches(value: Json): boolean {
    return (value !== null) !== this.isFound;
  }
}

/** The lookups of writes that changed their row, and of those that did not. */
export const WRITTEN = {
  w: new Lookup("an update", true),
  delete: new Lookup("a delete", true),
  insert: new Lookup("an insert", false),
} as const;
export const MISSED = {
  w: new Lookup("an update", false),
  delete: new Lookup("a delete", false),
} as const;

/** What a read shows about one row: its value, null if it is absent, or a predicate whose result omitted the row. */
export type Observed = Json | Predicate;

/** Whether a read can have seen this value of the row. */
export function fits(observed: Observed, value: Json): boolean {
  return observed instanceof Predicate ? !observed.matches(value) : jsonEqual(observed, value);
}

/** @throws UsageError with the line of an unknown predicate. */
export function parsePredicate(written: Json, invoke: Op): Predicate {
  const text = canonicalJson(written);
  const [word = null, ...operands] = isJsonArray(written) ? written : [written];
  const [name, count] = [wordOf(word), operands.length];
  const [first = null, second = first] = operands;
  const areIntegers = operands.every(Number.isSafeInteger);
  if ((name === true || name === "true") && count === 0)
    return new Predicate(text, { name: "true", of: () => true }, true);
  if (name === "=" && count === 1)
    return new Predicate(text, { name, of: canonicalJson }, canonicalJson(first));
  if (name === "mod" && count === 2 && areIntegers && Number(first) > 0)
    return new Predicate(text, remainders(BigInt(Number(first))), second);
  if (name === "group" && (count === 1 || count === 2) && areIntegers)
    return new Predicate(text, { name, of: groupOf }, first, second);
  throw wrongLine(
    invoke,
    `${text.slice(0, 120)} is not a known predicate`,
    'Use true, ["=", value], ["mod", divisor, remainder] with a positive divisor, or ["group", from, to] for values of the form [group, version].',
  );
}

/** A remainder is never negative, as in Clojure. */
function remainders(divisor: bigint): Column {
  return {
    name: `mod ${divisor}`,
    of(value) {
      const number = wholeNumberOf(value);
      return number === null ? null : Number(((number % divisor) + divisor) % divisor);
    },
  };
}

function groupOf(value: Json): Json {
  return isJsonArray(value) ? (value[0] ?? null) : null;
}
