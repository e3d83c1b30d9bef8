import type { OpType } from "../../../core/history/op.ts";
import { NEMESIS } from "../../../core/ids.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { wordOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { plainWords, withPlainNames } from "../../formats/edn/plain-words.ts";
import type { Entry, EntrySink } from "../format.ts";
import { errorMeaning, flagIn, isRead, RETURNED, typeNamed } from "./outcomes.ts";
import { NUMBERED_OPERATIONS } from "./porcupine-records.ts";
import type { FileRecord } from "./record.ts";
import { isEmpty } from "./unrecognized-fields.ts";

/** In EDN a missing field is nil. In CSV an empty cell is a missing field, except for the result of a read. */
export type Syntax = "json" | "edn" | "csv";

export type Base = Pick<Entry, "line" | "arrayIndex" | "process" | "f" | "key" | "node">;
export type Stated = ReturnType<FileRecord["statedType"]>;

export const LOWER_A = 0x61;
const USUAL =
  /^(?:read|write|cas|get|put|append|delete|create|scan|range|add|remove|txn|enqueue|dequeue|drain|push|pop|acquire|release|transfer|send|poll)$/;
/** Operations for which a result of false means that nothing happened. */
const CONDITIONAL = ["cas", "write", "put", "acquire", "release", "transfer"];
const PLAIN_WRITES = ["write", "put", "append", "add", "delete", "enqueue", "push", "transfer"];
const REPLACING = ["write", "put", "append", "delete"];
/** The checkers decide what their results mean. */
const WITH_RESULTS = [...REPLACING, "create", "add", "remove", "enqueue", "push"];

/** Works out the operation, the outcome and the values of one record. */
export class RecordEntries {
  readonly #sink: Pick<EntrySink, "skip">;
  readonly #syntax: Syntax;
  readonly #ops: ReadonlyMap<string, string>;
  /** Whether some record had no `found`. A Go struct always has it, and it is false unless the program sets it. */
  omitsFound = false;
  /** The deletes with `found: false` from before that was known, and their entries if it turns out to be so. */
  readonly ifFoundIsSet = new Map<Entry, Entry>();

  /** @param ops the user's renamed operations. */
  constructor(
    sink: Pick<EntrySink, "skip">,
    ops: Readonly<Record<string, string>>,
    syntax: Syntax,
  ) {
    this.#sink = sink;
    this.#syntax = syntax;
    this.#ops = new Map(Object.entries(ops));
  }

  invocation(record: FileRecord, base: Base, time: Entry["time"]): Entry {
    const value = record.argument(this.meant(base.f));
    return this.#entry(record, base, "invoke", value ?? null, time);
  }

  completion(
    record: FileRecord,
    base: Base,
    stated: Exclude<NonNullable<Stated>, "invoke">,
    time: Entry["time"],
    isNested: boolean,
  ): Entry {
    const f = this.meant(base.f);
    const entry = this.#outcome(record, base, stated, time, isNested);
    if (entry.type !== "ok") return entry;
    const found = record.flag("found");
    this.omitsFound ||= found === undefined;
    const whole = WITH_RESULTS.includes(f) ? this.#withResult(record, entry, f) : entry;
    if (f !== "delete" || found === undefined) return whole;
    const argument = this.value(record.argument(f) ?? undefined);
    const asStated = { ...whole, value: argument, observed: found };
    if (found || this.omitsFound) return asStated;
    this.ifFoundIsSet.set(whole, asStated);
    return whole;
  }

  #withResult(record: FileRecord, entry: Entry, f: string): Entry {
    const [previous, old, output] = [record.get("previous"), record.oldValue, record.get("output")];
    if (previous !== undefined && REPLACING.includes(f))
      return { ...entry, previous: this.value(previous) };
    const result = old !== undefined && REPLACING.includes(f) ? old : output;
    const isEcho = REPLACING.includes(f) && acknowledges(result, record.argument(f));
    if (result === undefined || isEcho) return entry;
    const resultField = result === output ? record.nameOf("output") : undefined;
    return { ...entry, result: this.value(result), resultField };
  }

  #outcome(
    record: FileRecord,
    base: Base,
    stated: Exclude<NonNullable<Stated>, "invoke">,
    time: Entry["time"],
    isNested: boolean,
  ): Entry {
    const f = this.meant(base.f);
    let type = stated === RETURNED ? record.impliedType(f) : stated;
    if (stated === RETURNED && type === "info" && errorMeaning(record.get("error")) === "unclear")
      this.#sink.skip(ERROR_WITHOUT_STATUS, base.line);
    // In a Go struct, false is also the value of a field that the program never set.
    const isNotOk = type === "fail" && isNested && record.flag("status") === false;
    if (isNotOk && f !== "cas") {
      type = "info";
      this.#sink.skip(NOT_OK, base.line);
    }
    if (isRead(f)) {
      const result = type === "ok" ? this.#resultOf(record, base, isNested) : undefined;
      return this.#entry(record, base, type, result ?? this.#orAsked(record, type), time);
    }
    const argument = record.argument(f);
    const written = record.get("output");
    const found = type === "ok" ? record.flag("found") : undefined;
    if (type === "ok" && f === "delete") {
      const result = found ?? (flagIn(written) === undefined ? undefined : written);
      if (result !== undefined && isEmpty(argument))
        return this.#entry(record, base, type, result, time);
    } else if (found) this.#sink.skip(FOUND_BY_WRITE, base.line);
    // A write that returns 0 or 1 counts rows, and a cas next to a type of its own may return the old value.
    const isFlag = CONDITIONAL.includes(f) && written !== argument;
    const allowsDigits = f === "cas" && !record.layout.hasOwnNames;
    const output = (isFlag ? flagIn(written, allowsDigits) : undefined) ?? written;
    if (
      (isNotOk && f === "cas") ||
      (type === "ok" && output === false && CONDITIONAL.includes(f))
    ) {
      const failed = this.#entry(record, base, "fail", argument ?? undefined, time);
      return f === "cas" ? { ...failed, error: "precondition-failed" } : failed;
    }
    if (type === "ok" && !isEmpty(output) && !acknowledges(output, argument)) {
      const named = typeNamed(output);
      if (named === "fail" || named === "info") type = named;
      else if (f === "cas")
        throw record.error(
          `"${record.nameOf("output")}" does not say whether the cas succeeded`,
          `Use true or false, or give the outcome in a status field and add --field ignore=${shellWord(record.nameOf("output"))}.`,
          "output",
        );
      else if (isResultOf(f, output, record)) return this.#entry(record, base, type, output, time);
      else if (f !== "add" || output !== false) this.#sink.skip(RESULT_OF_WRITE, base.line);
      // A full queue may answer false, and so may a field that the program never set.
      if (output === false && (f === "enqueue" || f === "push")) type = "info";
    }
    const absent = this.#syntax === "edn" ? null : undefined;
    const value = this.#syntax === "csv" ? (argument ?? undefined) : argument;
    return this.#entry(record, base, type, value === undefined ? absent : value, time);
  }

  /** The value of a read's completion that returned null or did not succeed. */
  #orAsked(record: FileRecord, type: OpType): Json | undefined {
    const value = type === "ok" ? null : record.get("value");
    if (this.#syntax === "csv" && type !== "ok") return value ?? undefined;
    return value === undefined && this.#syntax === "edn" ? null : value;
  }

  /** Go and JavaScript omit empty fields, and Clojure reads a missing field as nil. With other names it is likely a mistake. */
  #resultOf(record: FileRecord, { f }: Base, isNested: boolean): Json {
    if (errorMeaning(record.get("error")) === "no-key" && !record.hasOwnValue) return null;
    const result = record.result();
    if (result !== undefined) return result;
    const mayOmit =
      isNested || this.#syntax === "edn" || (record.layout.hasOwnNames && this.#syntax === "json");
    if (mayOmit) return null;
    throw record.error(
      `this successful ${f} has no value field`,
      `${record.mapHint("output")} If it returned nothing, write null as its value.`,
    );
  }

  #entry(
    record: FileRecord,
    base: Base,
    type: OpType,
    value: Json | undefined,
    time: Entry["time"],
  ): Entry {
    const error = record.get("error");
    const observed = record.get("observed");
    const isCsv = this.#syntax === "csv";
    const isNemesis = base.process === NEMESIS && value !== undefined;
    // Spreading `base` here would double the time that it takes to read a file.
    let entry: Entry = {
      line: base.line,
      arrayIndex: base.arrayIndex,
      process: base.process,
      f: base.f,
      key: base.key,
      node: base.node,
      type,
      value: isNemesis ? this.plain(value) : this.value(value),
      time,
      error: error === undefined || (isCsv && error === null) ? undefined : this.plain(error),
      observed: isCsv ? (observed ?? undefined) : observed,
    };
    const rebalanceLog = record.get("rebalanceLog");
    if (!isEmpty(rebalanceLog)) entry = { ...entry, rebalanceLog: plainWords(rebalanceLog) };
    if (record.flag("seekToBeginning")) entry = { ...entry, seekToBeginning: true };
    return record.flag("final") ? { ...entry, final: true } : entry;
  }

  nameOf(record: FileRecord, line: number): string {
    const written = record.get("f");
    if (typeof written === "number") return this.#numbered(record, written, line);
    if (typeof written === "boolean") {
      // A spreadsheet writes TRUE, and the user may copy that.
      const name = [...this.#ops.keys()].find((it) => it.toLowerCase() === String(written));
      if (name !== undefined) return name;
      throw record.error(
        `f: it must be a name, but it is ${written}`,
        "Say what both values mean, as in --op false=write --op true=read.",
      );
    }
    if (
      written === undefined &&
      !record.layout.hasOwnNames &&
      (this.#syntax === "csv" || record.layout.unrecognized.length > 0)
    ) {
      const value = record.get("value") ?? record.get("input");
      if (!Array.isArray(value) && record.get("process") !== ":nemesis")
        throw record.error("the record does not name its operation", record.mapHint("f"));
    }
    const f = wordOf(written ?? (this.#syntax === "csv" && written === null ? "" : "txn"));
    if (typeof f !== "string" || f === "")
      throw record.error("f: it must be a name", "Name the operation, such as read or write.");
    if (f.charCodeAt(0) >= LOWER_A) return f;
    const lower = f.toLowerCase();
    return f !== lower && !this.#ops.has(f) && (USUAL.test(lower) || this.#ops.has(lower))
      ? lower
      : f;
  }

  #numbered(record: FileRecord, number: number, line: number): string {
    if (this.#ops.has(String(number))) return String(number);
    const f = NUMBERED_OPERATIONS[number];
    if (f === undefined || (f === "get" && !isEmpty(record.get("input"))))
      throw record.error(
        `f: it must be a name; operation number ${number} ${f === undefined ? "is not known" : "has an argument, so it is not a get"}`,
        "The default numbers are 0 for get, 1 for put and 2 for append. Name yours with --op, as in --op 0=put --op 1=get.",
      );
    this.#sink.skip(NUMBERED, line);
    return f;
  }

  /** Faultline's name for an operation. The renaming itself happens later, for all formats. */
  meant(f: string): string {
    return this.#ops.get(f) ?? f;
  }

  value(value: Json | undefined): Json | undefined {
    return value === undefined || this.#syntax === "json" ? value : withPlainNames(value);
  }

  plain(value: Json): Json {
    return this.#syntax === "json" ? value : plainWords(value);
  }
}

/** Whether an output only confirms the operation. */
function acknowledges(output: Json | undefined, argument: Json | undefined): boolean {
  if (output === undefined || output === true || typeNamed(output) === "ok") return true;
  return !isEmpty(output) && canonicalJson(output) === canonicalJson(argument ?? null);
}

/** Next to Faultline's own names, an output may be the server's whole response. A lock returns only a fencing token. */
function isResultOf(f: string, output: Json, record: FileRecord): boolean {
  if (PLAIN_WRITES.includes(f)) return false;
  if (record.layout.hasOwnNames && CONDITIONAL.includes(f)) return typeof output === "number";
  return !record.hasOwnValue || typeof output !== "object";
}

const NUMBERED = {
  what: "numbered operation",
  why: "0 is read as get, 1 as put and 2 as append, as in Porcupine's key-value model; --op 0=NAME changes that",
  mayHide: false,
};

const ERROR_WITHOUT_STATUS = {
  what: "error without a status",
  why: "the operation may or may not have taken effect, so it is checked as info; give it the status fail if it had no effect",
  mayHide: false,
};

const NOT_OK = {
  what: "output that is not ok",
  why: "false may mean that the operation failed, timed out or found no value; for the last, use --field found=NAME, and if the field is not set, --field ignore=NAME",
  mayHide: true,
};

const FOUND_BY_WRITE = {
  what: "field found of a write",
  why: "only reads and deletes are checked for whether they found their key",
  mayHide: false,
};

export const RESULT_OF_WRITE = {
  what: "result of a write",
  why: "only the argument and the outcome of a write are checked",
  mayHide: false,
};
