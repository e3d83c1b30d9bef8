import { longDigitsOf, wordOf } from "../../../core/exact.ts";
import { NEMESIS } from "../../../core/ids.ts";
import { canonicalJson, type Json, type JsonObject } from "../../../core/json.ts";
import type { OpType } from "../../../core/op.ts";
import { plainWords, withPlainNames } from "../../formats/edn/plain-words.ts";
import type { Entry, EntrySink, Names } from "../format.ts";
import { IndexOrder } from "../index-order.ts";
import { requestFromResult } from "../missing-invocations.ts";
import { processIn } from "../processes.ts";
import { Clock } from "./clock.ts";
import { type Field, mappingsOf } from "./field-names.ts";
import { Layouts } from "./layout.ts";
import { errorMeaning, isRead, RETURNED, typeNamed } from "./outcomes.ts";
import { flattened, NUMBERED_OPERATIONS, PorcupineEvents } from "./porcupine-records.ts";
import { FileRecord } from "./record.ts";
import { enterSpans, type Span } from "./spans.ts";
import { isEmpty, UnrecognizedFields } from "./unrecognized-fields.ts";

/** In EDN a missing field is nil. In CSV an empty cell is a missing field, except for the result of a read. */
type Syntax = "json" | "edn" | "csv";

type Place = Pick<Entry, "line" | "arrayIndex">;

/** Go programs mark an operation that never returned with the largest int64. */
const NEVER = "9223372036854775807";

/** Fields that only some operations use. Elsewhere they are treated like unrecognized fields. */
const OF_CAS: readonly Field[] = ["expected", "new"];
const OF_SPANS: readonly Field[] = ["start", "end", "duration"];

/** Turns the records of JSON, EDN and CSV files into entries: either one record per event, or one per operation. */
export class RecordReader {
  /** Whether a scanner may read records that have only Faultline's own field names. */
  readonly mayScan: boolean;
  readonly #sink: EntrySink;
  readonly #syntax: Syntax;
  readonly #ops: ReadonlyMap<string, string>;
  readonly #layouts: Layouts;
  readonly #unrecognized: UnrecognizedFields;
  readonly #order: IndexOrder;
  readonly #clock = new Clock();
  readonly #events: PorcupineEvents<Place>;
  readonly #spans: Span[] = [];
  /** Decided by the first record of a client. */
  #shape: "events" | "spans" | null = null;
  #count = 0;
  #line = 0;
  #sharesLines = false;

  constructor(sink: EntrySink, { fields, ops = {} }: Names, syntax: Syntax) {
    const mappings = mappingsOf(fields);
    this.mayScan = mappings.length === 0;
    this.#sink = sink;
    this.#syntax = syntax;
    this.#ops = new Map(Object.entries(ops));
    this.#layouts = new Layouts(sink.file, mappings);
    this.#unrecognized = new UnrecognizedFields(sink);
    this.#order = new IndexOrder(sink.file);
    this.#events = new PorcupineEvents(sink.file);
  }

  /**
   * Takes an entry from a scanner. `index` is -1 if the record has none.
   * @returns false if the record needs {@link take} after all.
   */
  takeScanned(entry: Entry, index: number): boolean {
    const { f, line, process, time, type, value } = entry;
    if (this.#shape !== "events" || (line === this.#line && !this.#sharesLines)) return false;
    if (f.charCodeAt(0) < LOWER_A || (time !== undefined && !this.#clock.isOfNumbers)) return false;
    if (value === undefined && type === "ok" && isRead(this.#meant(f))) return false;
    const arrayIndex = this.#count++;
    this.#line = line;
    if (index !== -1) this.#order.follow(index, line);
    if (process !== NEMESIS) this.#unrecognized.watch(entry);
    const isNull = value === undefined && (type === "invoke" || this.#syntax === "edn");
    const whole = isNull ? { ...entry, value: null } : entry;
    this.#sink.entry(this.#sharesLines ? Object.assign(whole, { arrayIndex }) : whole);
    return true;
  }

  /*   * @param isFollowed whether another record follows on the same line.
   * @throws UsageError that names the file, the line and the fix.
   */
  take(fields: JsonObject, line: number, isFollowed = false): void {
    this.#sharesLines ||= isFollowed || line === this.#line;
    this.#line = line;
    const place = { line, arrayIndex: this.#sharesLines ? this.#count : undefined };
    this.#count++;
    if (!PorcupineEvents.isEvent(fields)) this.#read(fields, place);
    else {
      const joined = this.#events.take(fields, place);
      if (joined !== null) this.#read(joined.record, joined.place);
    }
  }

  /** Call this when reading stops before the end of the file. */
  stop(): void {
    this.#layouts.refuseUnused("key");
    this.#unrecognized.refuseSuspects("none");
  }

  end(): void {
    for (const { place, record } of this.#events.pending) this.#read(record, place);
    this.#layouts.refuseUnused();
    const ofSpans = this.#spans.some(({ end }) => end !== undefined) ? "complete" : "no-end";
    this.#unrecognized.refuseSuspects(this.#shape === "spans" ? ofSpans : "none");
    enterSpans(this.#spans, this.#sink);
  }

  #read(fields: JsonObject, place: Place): void {
    const { line } = place;
    const layout = this.#layouts.of(fields, line);
    const flat = flattened(fields, layout, this.#layouts);
    const { file } = this.#sink;
    const record =
      flat === null
        ? new FileRecord(fields, layout, file, line)
        : new FileRecord(flat, this.#layouts.of(flat, line), file, line);
    const process = processIn(record.get("process"));
    if (process === null)
      throw record.error("process: it must be a number or a name", record.mapHint("process"));
    const stated = record.statedType();
    if (process !== NEMESIS) this.#shape ??= shapeOf(record, stated);
    const key = record.key;
    const node = record.get("node");
    const base: Base = {
      line,
      arrayIndex: place.arrayIndex,
      process,
      f: this.#nameOf(record, line),
      key: this.#syntax === "csv" ? (key ?? undefined) : key,
      node: typeof node === "string" ? String(this.#plain(node)) : undefined,
    };
    const entry =
      this.#shape === "spans" || (process === NEMESIS && stated === undefined)
        ? this.#span(record, base, stated, flat !== null)
        : this.#event(record, base, stated, flat !== null);
    if (process !== NEMESIS) this.#unrecognized.watch(entry);
    const unused = this.#unusedIn(record, entry);
    this.#unrecognized.take(unused, record.fields, line, process === NEMESIS ? null : entry);
  }

  #event(record: FileRecord, base: Base, stated: Stated, isNested: boolean): Entry {
    if (stated === undefined) throw record.wrongType("type");
    const index = record.get("index");
    if (typeof index === "number") this.#order.follow(index, base.line);
    const side = stated === "invoke" || isEmpty(record.get("end")) ? "start" : "end";
    const time = this.#clock.read(record, record.get("time") === undefined ? side : "time");
    const entry =
      stated === "invoke"
        ? this.#invocation(record, base, time)
        : this.#completion(record, base, stated, time, isNested);
    this.#sink.entry(entry);
    return entry;
  }

  #span(record: FileRecord, base: Base, stated: Stated, isNested: boolean): Entry {
    const start = this.#clock.read(record, record.get("start") === undefined ? "time" : "start");
    if (start === undefined)
      throw record.error(
        "the record has no start time",
        `In a file with one record per operation, each record needs one. ${record.mapHint("start")}`,
      );
    if (base.process === NEMESIS) {
      const invoke = this.#completion(record, base, "info", start, isNested);
      this.#spans.push({ invoke, completion: null, start, end: undefined });
      return invoke;
    }
    const end = this.#endOf(record, start);
    const isPending =
      stated === "invoke" || (end === undefined && (stated ?? RETURNED) === RETURNED);
    if (stated === "invoke" && end === undefined && record.layout.names.end === undefined)
      throw record.error(
        "this is an invocation, but earlier records each hold a whole operation",
        "Write either one record per operation or one record per event throughout the file.",
      );
    const type = isPending ? "info" : (stated ?? RETURNED);
    const completion = this.#completion(record, base, type, end ?? start, isNested);
    const f = this.#meant(base.f);
    const asked = isRead(f)
      ? requestOf(
          this.#value(record.get("input") ?? record.get("value") ?? completion.value),
          record,
          f,
        )
      : (this.#value(record.argument(f)) ?? null);
    const invoke: Entry = { ...base, type: "invoke", value: asked };
    this.#spans.push({ invoke, completion, start, end });
    return { ...completion, value: completion.value ?? asked };
  }

  #endOf(record: FileRecord, start: number | bigint): number | bigint | undefined {
    const written = record.get("end");
    if (written === undefined) return this.#clock.after(record, start);
    if (longDigitsOf(written) === NEVER) return undefined;
    const end = this.#clock.read(record, "end");
    if (end === undefined || end >= start) return end;
    if (end <= 0) return undefined;
    throw record.error(
      `the operation ends before it starts: "${record.nameOf("end")}" is less than "${record.nameOf("start")}"`,
      "Take both times from one clock. Leave the end empty if the operation never returned.",
    );
  }

  #invocation(record: FileRecord, base: Base, time: Entry["time"]): Entry {
    const value = record.argument(this.#meant(base.f));
    return this.#entry(record, base, "invoke", value ?? null, time);
  }

  #completion(
    record: FileRecord,
    base: Base,
    stated: Exclude<NonNullable<Stated>, "invoke">,
    time: Entry["time"],
    isNested: boolean,
  ): Entry {
    const f = this.#meant(base.f);
    let type = stated === RETURNED ? record.impliedType(f) : stated;
    if (stated === RETURNED && type === "info" && errorMeaning(record.get("error")) === "unclear")
      this.#sink.skip(ERROR_WITHOUT_STATUS, base.line);
    // In a Go struct, false is also the value of a field that the program never set.
    const isNotOk = type === "fail" && isNested && record.get("status") === false;
    if (isNotOk && f !== "cas") {
      type = "info";
      this.#sink.skip(NOT_OK, base.line);
    }
    if (isRead(f)) {
      const result = type === "ok" ? this.#resultOf(record, base, isNested) : undefined;
      return this.#entry(record, base, type, result ?? this.#orAsked(record, type), time);
    }
    const argument = record.argument(f);
    const output = record.get("output");
    if (
      (isNotOk && f === "cas") ||
      (type === "ok" && output === false && CONDITIONAL.includes(f))
    ) {
      const failed = this.#entry(record, base, "fail", argument ?? undefined, time);
      return f === "cas" ? { ...failed, error: "precondition-failed" } : failed;
    }
    const isEcho =
      isEmpty(output) ||
      output === true ||
      typeNamed(output) === "ok" ||
      canonicalJson(output) === canonicalJson(argument ?? null);
    if (!isEcho && type === "ok") {
      const named = typeNamed(output);
      if (named === "fail" || named === "info") type = named;
      else if (f === "cas")
        throw record.error(
          `"${record.nameOf("output")}" does not say whether the cas succeeded`,
          `Use true or false, or give the outcome in a status field and add --field ignore=${record.nameOf("output")}.`,
        );
      else if (!PLAIN_WRITES.includes(f)) return this.#entry(record, base, type, output, time);
      else this.#sink.skip(RESULT_OF_WRITE, base.line);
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

  /** Go omits empty fields of a struct, and Clojure reads a missing field as nil. Elsewhere a missing result is a mistake. */
  #resultOf(record: FileRecord, { f }: Base, isNested: boolean): Json {
    if (errorMeaning(record.get("error")) === "no-key") return null;
    const result = record.result();
    if (result !== undefined) return result;
    const mayOmit = isNested || this.#syntax === "edn";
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
    const entry: Entry = {
      line: base.line,
      arrayIndex: base.arrayIndex,
      process: base.process,
      f: base.f,
      key: base.key,
      node: base.node,
      type,
      value: isNemesis ? this.#plain(value) : this.#value(value),
      time,
      error: error === undefined || (isCsv && error === null) ? undefined : this.#plain(error),
      observed: isCsv ? (observed ?? undefined) : observed,
    };
    return record.get("final") === true ? { ...entry, final: true } : entry;
  }

  #nameOf(record: FileRecord, line: number): string {
    const written = record.get("f");
    if (typeof written === "number") return this.#numbered(record, written, line);
    if (
      written === undefined &&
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

  /** Unrecognized fields, and recognized ones that this record has no use for. */
  #unusedIn(record: FileRecord, { f, type }: Entry): readonly string[] {
    const { names, unrecognized } = record.layout;
    if (record.layout.isPlain) return unrecognized;
    const unused: Field[] = this.#meant(f) === "cas" ? [] : [...OF_CAS];
    if (this.#shape === "events" && names.time !== undefined) unused.push(...OF_SPANS);
    else if (this.#shape === "events" || names.end !== undefined) unused.push("duration");
    if (this.#shape === "spans" && names.start !== undefined) unused.push("time");
    const status = record.get("status");
    if (status !== true && typeNamed(status) !== type && typeNamed(record.get("type")) === type)
      unused.push("status");
    const more = unused.flatMap((field) =>
      isEmpty(record.get(field)) ? [] : (names[field] ?? []),
    );
    return more.length === 0 ? unrecognized : [...unrecognized, ...more];
  }

  /** Faultline's name for an operation. The renaming itself happens later, for all formats. */
  #meant(f: string): string {
    return this.#ops.get(f) ?? f;
  }

  #value(value: Json | undefined): Json | undefined {
    return value === undefined || this.#syntax === "json" ? value : withPlainNames(value);
  }

  #plain(value: Json): Json {
    return this.#syntax === "json" ? value : plainWords(value);
  }
}

type Base = Pick<Entry, "line" | "arrayIndex" | "process" | "f" | "key" | "node">;
type Stated = ReturnType<FileRecord["statedType"]>;

const LOWER_A = 0x61;
const USUAL =
  /^(?:read|write|cas|get|put|append|delete|add|remove|txn|enqueue|dequeue|drain|push|pop|acquire|release|transfer|send|poll)$/;
/** Operations for which a result of false means that nothing happened. */
const CONDITIONAL = ["cas", "write", "put", "acquire", "release", "transfer"];
const PLAIN_WRITES = ["write", "put", "append", "add", "delete", "enqueue", "push", "transfer"];

function shapeOf(record: FileRecord, stated: Stated): "events" | "spans" {
  const { duration, end, start, time } = record.layout.names;
  const hasTimes = start !== undefined || (time !== undefined && (end ?? duration) !== undefined);
  return hasTimes && stated !== "invoke" ? "spans" : "events";
}

/** What a read asked for, from its record's input or else from what it returned. */
function requestOf(value: Json | undefined, record: FileRecord, f: string): Json {
  if (f === "txn" || (Array.isArray(value) && Array.isArray(value[0])))
    return requestFromResult(value ?? null);
  const input = record.get("input");
  if (!isEmpty(input)) return input;
  // A pair may be [key value]. Repeating it lets the search for keys ask the user.
  return record.key === undefined && Array.isArray(value) && value.length === 2 ? value : null;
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

const RESULT_OF_WRITE = {
  what: "result of a write",
  why: "only the argument and the outcome of a write are checked",
  mayHide: false,
};
