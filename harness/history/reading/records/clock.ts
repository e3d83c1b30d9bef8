import { shellWord } from "../../../core/text/shell-word.ts";
import { dateOf, momentOf } from "../times.ts";
import { type Field, unitOf } from "./field-names.ts";
import type { FileRecord } from "./record.ts";
import { isEmpty } from "./unrecognized-fields.ts";

type Kind =
  | "a number"
  | "a number with a unit"
  | "a date with a time zone"
  | "a date without a time zone";

/** Reads the times of a file's records, and refuses times that cannot be compared with each other. */
export class Clock {
  #kind: Kind | null = null;
  readonly #units = new Map<string, number | undefined>();

  /** Whether the times so far were plain numbers. */
  get isOfNumbers(): boolean {
    return this.#kind === "a number";
  }

  /** Undefined if the field is missing or empty. */
  read(record: FileRecord, field: Field): number | bigint | undefined {
    const value = record.get(field);
    if (isEmpty(value)) return undefined;
    if (this.isOfNumbers && !this.#hasUnits(record, field) && Number.isSafeInteger(value))
      return value as number;
    const name = record.nameOf(field);
    const unit = this.#unitOf(name);
    const date = dateOf(value);
    // Go's zero time.Time marks an operation that never returned.
    if (date !== null && field === "end" && date.time <= 0) return undefined;
    const time = date?.time ?? momentOf(value, unit);
    if (time === null)
      throw record.error(
        `${name}: it must be a number or an ISO 8601 timestamp, not ${JSON.stringify(value)}`,
        `Write times like 1250000 or 2025-01-02T10:00:01.5Z, or add --field ignore=${shellWord(name)}. In a spreadsheet, format the column as text.`,
        field,
      );
    const ofNumber = unit === undefined ? "a number" : "a number with a unit";
    const ofDate = date?.hasZone ? "a date with a time zone" : "a date without a time zone";
    const kind = date === null ? ofNumber : ofDate;
    this.#kind ??= kind;
    if (kind !== this.#kind)
      throw record.error(
        `${name}: this time is ${kind}, but an earlier time is ${this.#kind}`,
        "Write all times in the same form, so that they can be compared.",
        field,
      );
    return time;
  }

  /** The end of an operation from its `duration`, which has the unit of its start unless its name states one. */
  after(record: FileRecord, start: number | bigint): number | bigint | undefined {
    const value = record.get("duration");
    if (isEmpty(value)) return undefined;
    const name = record.nameOf("duration");
    const unit = this.#unitOf(name);
    const duration = momentOf(value, unit);
    if (duration === null || duration < 0 || (unit === undefined) !== this.isOfNumbers)
      throw record.error(
        `${name}: it must be a number of 0 or more, in a unit that can be added to the start time`,
        "State the unit in both names, as in start_ms and duration_ms, or record an end time.",
        "duration",
      );
    const isWhole = [start, duration].every((it) => typeof it === "bigint" || Number.isInteger(it));
    return isWhole ? BigInt(start) + BigInt(duration) : Number(start) + Number(duration);
  }

  #hasUnits(record: FileRecord, field: Field): boolean {
    return this.#unitOf(record.layout.byField.get(field) ?? field) !== undefined;
  }

  #unitOf(name: string): number | undefined {
    if (!this.#units.has(name)) this.#units.set(name, unitOf(name));
    return this.#units.get(name);
  }
}
