import { UsageError } from "../../../core/errors.ts";
import type { OpType } from "../../../core/history/op.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { wordOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json, type JsonObject } from "../../../core/values/json.ts";
import { UnclearFields } from "../unclear-fields.ts";
import { type Field, plainName } from "./field-names.ts";
import type { Layout } from "./layout.ts";
import { errorMeaning, flagIn, isRead, isWrite, RETURNED, typeNamed } from "./outcomes.ts";
import { isEmpty } from "./unrecognized-fields.ts";

const OLD = /(?:^|\.)(?:old|prev|previous|prior|replaced|before)(?:val|value)?$/;

/** One record of a file, read through its layout. */
export class FileRecord {
  readonly fields: JsonObject;
  readonly layout: Layout;
  readonly #file: string;
  readonly #line: number;

  constructor(fields: JsonObject, layout: Layout, file: string, line: number) {
    this.fields = fields;
    this.layout = layout;
    this.#file = file;
    this.#line = line;
  }

  get(field: Field): Json | undefined {
    const name = this.layout.byField.get(this.#sourceOf(field));
    if (name === undefined) return undefined;
    const second = field === "value" ? this.layout.secondValue : undefined;
    return second === undefined ? this.fields[name] : (this.fields[name] ?? this.fields[second]);
  }

  /** A word such as `ok` or `timeout` in the output may be the status. The same column holds data in other records. */
  #sourceOf(field: Field): string {
    const { mayHoldStatus, names } = this.layout;
    if (!mayHoldStatus || (field !== "status" && field !== "output")) return field;
    if (typeNamed(this.fields[names.output ?? ""]) === undefined) return field;
    return field === "status" ? "output" : "status";
  }

  /** The value of a field that holds a boolean. */
  flag(field: Field): boolean | undefined {
    return flagIn(this.get(field), field !== "status" || this.layout.hasFlagAsStatus);
  }

  /** Whether the record has Faultline's own names and a value, which no other field can then replace. */
  get hasOwnValue(): boolean {
    return this.layout.hasOwnNames && !isEmpty(this.get("value"));
  }

  get #hasValueField(): boolean {
    return this.layout.hasOwnNames && this.layout.names.value !== undefined;
  }

  /** The file's name for a field. */
  nameOf(field: Field): string {
    return wordOf(this.layout.names[field] ?? field);
  }

  get key(): Json | undefined {
    const { keyParts } = this.layout;
    const key = this.get("key");
    if (keyParts.length === 0) return key;
    return [key ?? null, ...keyParts.map((name) => this.fields[name] ?? null)];
  }

  /** What the `type` and `status` fields say. Undefined if the record has neither. */
  statedType(): OpType | typeof RETURNED | undefined {
    const type = this.get("type");
    const status = this.flag("status") ?? this.get("status");
    const stated = typeNamed(type);
    if (stated === undefined && !isEmpty(type)) throw this.wrongType("type");
    const denied = status === false ? "fail" : typeNamed(status);
    if (type === "ok" && (denied === "fail" || denied === "info"))
      throw this.error(
        `the fields "${this.nameOf("type")}" and "${this.nameOf("status")}" contradict each other`,
        `Ignore the one that is not the outcome, as in --field ignore=${shellWord(this.nameOf("status"))}.`,
        "status",
      );
    if (stated !== undefined && stated !== RETURNED) return stated;
    if (isEmpty(status)) return stated;
    if (status === true) return "ok";
    if (status === false) return errorMeaning(this.get("error")) === "unclear" ? "info" : "fail";
    const found = typeNamed(status);
    if (found === undefined) throw this.wrongType("status");
    return found;
  }

  /** The argument of the operation. Undefined if the record has none. */
  argument(f: string): Json | undefined {
    if (this.#hasValueField && !isWrite(f) && !isRead(f)) return this.get("value");
    const value = this.#either("input", "value");
    const expected = this.get("expected");
    if (f !== "cas" || expected === undefined) return value;
    if (this.hasOwnValue && Array.isArray(value) && value.length > 1) return value;
    return [expected, this.get("new") ?? value ?? null];
  }

  /** What a write returned under a name such as `old`, which may mean the value that it replaced. */
  get oldValue(): Json | undefined {
    const { names, unrecognized } = this.layout;
    if (names.expected === undefined && unrecognized.length === 0) return undefined;
    const name = [names.expected ?? "", ...unrecognized].find((it) => OLD.test(plainName(it)));
    return name === undefined ? undefined : this.fields[name];
  }

  /** What a read returned. Undefined if the record does not say. */
  result(): Json | undefined {
    if (this.flag("found") === false && !this.hasOwnValue) return null;
    const output = this.get("output");
    // A transaction's value may repeat the request, whose reads are still null.
    const value = this.get("value");
    if (this.#hasValueField && typeNamed(output) !== undefined) return value;
    if (Array.isArray(output) && Array.isArray(value))
      if (!this.hasOwnValue || (Array.isArray(value[0]) && Array.isArray(output[0]))) return output;
    return this.#either("output", "value");
  }

  #either(first: Field, second: Field): Json | undefined {
    const [one, other] = [this.get(first), this.get(second)];
    if (one === undefined || (isEmpty(one) && !isEmpty(other))) return other;
    if (isEmpty(other) || canonicalJson(one) === canonicalJson(other)) return one;
    const [a, b] = [this.nameOf(first), this.nameOf(second)];
    throw this.error(
      `the fields "${a}" and "${b}" both hold the value, and they differ`,
      `Ignore one of them, as in --field ignore=${shellWord(a)}, or give it another meaning, as in --field status=${shellWord(a)}.`,
      first,
    );
  }

  /** How an operation ended that returned and whose record states no outcome. */
  impliedType(f: string): Exclude<OpType, "invoke"> {
    if (this.flag("unknown")) return "info";
    const meaning = errorMeaning(this.get("error"));
    if (meaning === "none") return "ok";
    if (meaning === "no-key") return isRead(f) ? "ok" : "fail";
    return meaning === "refused" ? "fail" : "info";
  }

  wrongType(field: "type" | "status"): UsageError {
    const name = this.nameOf(field);
    if (field === "status" && flagIn(this.get(field)) !== undefined)
      return this.error(
        `${name}: 0 can mean success, as in an exit code, or failure`,
        `If 1 means success and 0 means failure, add --field status=${shellWord(name)}. Otherwise write ok, fail or info.`,
      );
    return this.error(
      `${this.nameOf(field)}: it must be invoke, ok, fail or info`,
      this.get(field) === undefined
        ? `Give each record a type, or a start and an end time. ${this.mapHint("type")}`
        : `Use one of these words. If the field means something else, map it, as in --field f=${shellWord(this.nameOf(field))}, or add --field ignore=${shellWord(this.nameOf(field))}.`,
    );
  }

  /** Tells the user how to map one of the record's unrecognized fields. */
  mapHint(field: Field): string {
    const names = this.layout.unrecognized.map((name) => wordOf(name));
    if (names.length === 0) return `If the field has another name, add --field ${field}=NAME.`;
    const options = names.map((name) => `--field ${field}=${shellWord(name)}`).join(" or ");
    return `Unrecognized fields: ${names.join(", ")}. If one is the ${field}, add ${options}.`;
  }

  /** @param cause the field whose value does not fit. If the record can do without it, the file is read again without it. */
  error(problem: string, hint: string, cause?: Field): UsageError {
    const text = canonicalJson(this.fields);
    const shown = text.length > 200 ? `${text.slice(0, 200)}...` : text;
    const error = new UsageError(`${this.#file}:${this.#line}: ${problem}\n  ${shown}`, { hint });
    const isExtra = cause !== undefined && this.layout.optional.includes(cause);
    return isExtra ? new UnclearFields(error, [{ extra: [this.nameOf(cause)] }]) : error;
  }
}
