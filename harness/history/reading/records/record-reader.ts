import { UsageError } from "../../../core/errors.ts";
import { NEMESIS } from "../../../core/ids.ts";
import { longDigitsOf } from "../../../core/values/exact.ts";
import type { Json, JsonObject } from "../../../core/values/json.ts";
import type { Entry, EntrySink, Names } from "../format.ts";
import { IndexOrder } from "../index-order.ts";
import { requestFromResult, requestOfCompletion } from "../missing-invocations.ts";
import { processIn } from "../processes.ts";
import { Clock } from "./clock.ts";
import { recordsInEnvelope } from "./envelope.ts";
import { type Field, mappingsOf } from "./field-names.ts";
import { Layouts } from "./layout.ts";
import { isRead, RETURNED, typeNamed } from "./outcomes.ts";
import { flattened, PorcupineEvents } from "./porcupine-records.ts";
import { FileRecord } from "./record.ts";
import { type Base, LOWER_A, RecordEntries, type Stated, type Syntax } from "./record-entries.ts";
import { enterSpans, type Span } from "./spans.ts";
import { isEmpty, UnrecognizedFields } from "./unrecognized-fields.ts";

type Place = Pick<Entry, "line" | "arrayIndex">;

/** Go programs mark an operation that never returned with the largest int64. */
const NEVER = "9223372036854775807";

/** Fields that only some operations use. Elsewhere they are treated like unrecognized fields. */
const OF_CAS: readonly Field[] = ["expected", "new"];
const OF_SPANS: readonly Field[] = ["start", "end", "duration"];

/** Turns the records of JSON, EDN and CSV files into entries: either one record per event, or one per operation. */
export class RecordReader {
  readonly #hasMappings: boolean;
  readonly #sink: EntrySink;
  readonly #syntax: Syntax;
  readonly #entries: RecordEntries;
  readonly #layouts: Layouts;
  readonly #unrecognized: UnrecognizedFields;
  readonly #order: IndexOrder;
  readonly #clock = new Clock();
  readonly #events: PorcupineEvents<Place>;
  readonly #spans: Span[] = [];
  readonly #held: Entry[] = [];
  /** Decided by the first record of a client. */
  #shape: "events" | "spans" | null = null;
  #hasTimes: boolean | null = null;
  /** How many records in a row had unrecognized fields. */
  #unusualCount = 0;
  #count = 0;
  #line = 0;
  #sharesLines = false;
  #hasEnvelope = false;

  constructor(sink: EntrySink, { extra = [], fields, ops = {} }: Names, syntax: Syntax) {
    const mappings = mappingsOf(fields);
    this.#hasMappings = mappings.length > 0;
    this.#sink = sink;
    this.#syntax = syntax;
    this.#entries = new RecordEntries(sink, ops, syntax);
    this.#layouts = new Layouts(sink.file, mappings, extra);
    this.#unrecognized = new UnrecognizedFields(sink, extra, syntax);
    this.#order = new IndexOrder(sink);
    this.#events = new PorcupineEvents(sink.file);
  }

  /** Whether to try a scanner, which reads only records with Faultline's own field names. */
  get mayScan(): boolean {
    return !this.#hasMappings && !this.#hasEnvelope && this.#unusualCount < 16;
  }

  /**
   * Takes an entry from a scanner. `index` is -1 if the record has none.
   * @returns false if the record needs {@link take} after all.
   */
  takeScanned(entry: Entry, index: number): boolean {
    const { f, line, process, time, type, value } = entry;
    if (this.#shape !== "events" || (line === this.#line && !this.#sharesLines)) return false;
    if (f.charCodeAt(0) < LOWER_A || (time !== undefined && !this.#clock.isOfNumbers)) return false;
    if (value === undefined && type === "ok" && isRead(this.#entries.meant(f))) return false;
    if (type === "ok") this.#entries.omitsFound = true;
    const arrayIndex = this.#count++;
    this.#unusualCount = 0;
    this.#line = line;
    if (index !== -1) this.#order.follow(index, entry, type === "invoke");
    if (process !== NEMESIS) this.#unrecognized.watch(entry);
    const isNull = value === undefined && (type === "invoke" || this.#syntax === "edn");
    const whole = isNull ? { ...entry, value: null } : entry;
    this.#enter(this.#sharesLines ? Object.assign(whole, { arrayIndex }) : whole);
    return true;
  }

  /**
   * @param isFollowed whether another record follows on the same line.
   * @throws UsageError that names the file, the line and the fix.
   */
  take(fields: JsonObject, line: number, isFollowed = false): void {
    if (this.#hasEnvelope)
      throw new UsageError(
        `${this.#sink.file}:${line}: more data follows the object that holds the operations`,
        {
          hint: "Put each history in a file of its own, with all its operations in one list.",
        },
      );
    const inner =
      this.#count === 0 ? recordsInEnvelope(fields, this.#layouts, this.#sink, line) : null;
    this.#hasEnvelope = inner !== null;
    if (inner === null) this.#takeRecord(fields, line, isFollowed);
    else for (const record of inner) this.#takeRecord(record, line, true);
  }

  #takeRecord(fields: JsonObject, line: number, isFollowed: boolean): void {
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
    const spans = this.#spans.map((it) =>
      it.completion === null ? it : { ...it, completion: this.#settled(it.completion) },
    );
    this.#release();
    this.#order.end();
    enterSpans(spans, this.#sink);
  }

  #read(fields: JsonObject, place: Place): void {
    const { line } = place;
    const layout = this.#layouts.of(fields, line);
    this.#unusualCount = layout.unrecognized.length === 0 ? 0 : this.#unusualCount + 1;
    const isWhole = layout.hasOwnNames && layout.names.value !== undefined;
    const flat = isWhole ? null : flattened(fields, layout, this.#layouts);
    const { file } = this.#sink;
    const record =
      flat === null
        ? new FileRecord(fields, layout, file, line)
        : new FileRecord(flat, this.#layouts.of(flat, line), file, line);
    const process = processIn(record.get("process"));
    if (process === null)
      throw record.error("process: it must be a number or a name", record.mapHint("process"));
    const stated = record.statedType();
    if (process !== NEMESIS && this.#shape === null) {
      this.#shape = shapeOf(record, stated);
      this.#unrecognized.hasOwnNames = layout.hasOwnNames;
    }
    const key = record.key;
    const node = record.get("node");
    const base: Base = {
      line,
      arrayIndex: place.arrayIndex,
      process,
      f: this.#entries.nameOf(record, line),
      key: this.#syntax === "csv" ? (key ?? undefined) : key,
      node: typeof node === "string" ? String(this.#entries.plain(node)) : undefined,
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
    const isIndex = !record.layout.hasOwnNames || record.nameOf("index") === "index";
    if (typeof index === "number" && isIndex) this.#order.follow(index, base, stated === "invoke");
    const side = stated === "invoke" || isEmpty(record.get("end")) ? "start" : "end";
    const time = this.#clock.read(record, record.get("time") === undefined ? side : "time");
    if (base.process !== NEMESIS) {
      this.#hasTimes ??= time !== undefined;
      // A commit timestamp, for example, is on completions only.
      if (!this.#hasTimes && time !== undefined)
        for (const field of [side, "time"] as const)
          if (record.layout.optional.includes(field))
            throw record.error("only some records have a time", "Give each a time.", field);
    }
    const entry =
      stated === "invoke"
        ? this.#entries.invocation(record, base, time)
        : this.#entries.completion(record, base, stated, time, isNested);
    this.#enter(entry);
    return entry;
  }

  /** Holds entries back for as long as the meaning of a delete's `found: false` is open. */
  #enter(entry: Entry): void {
    const { ifFoundIsSet, omitsFound } = this.#entries;
    if (ifFoundIsSet.size === 0) this.#sink.entry(entry);
    else this.#held.push(entry);
    if (omitsFound && this.#held.length > 0) this.#release();
  }

  #release(): void {
    for (const entry of this.#held.splice(0)) this.#sink.entry(this.#settled(entry));
    this.#entries.ifFoundIsSet.clear();
  }

  #settled(entry: Entry): Entry {
    const { ifFoundIsSet, omitsFound } = this.#entries;
    return (omitsFound && ifFoundIsSet.get(entry)) || entry;
  }

  #span(record: FileRecord, base: Base, stated: Stated, isNested: boolean): Entry {
    const start = this.#clock.read(record, record.get("start") === undefined ? "time" : "start");
    if (start === undefined)
      throw record.error(
        "the record has no start time",
        `In a file with one record per operation, each record needs one. ${record.mapHint("start")}`,
      );
    if (base.process === NEMESIS) {
      const invoke = this.#entries.completion(record, base, "info", start, isNested);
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
    const completion = this.#entries.completion(record, base, type, end ?? start, isNested);
    const f = this.#entries.meant(base.f);
    // Without a field for the result, the value of a Kafka send includes its offset.
    const holdsResult =
      f === "send" && isEmpty(record.get("output")) && isEmpty(record.get("input"));
    const asked = isRead(f)
      ? requestOf(
          this.#entries.value(record.get("input") ?? record.get("value") ?? completion.value),
          record,
          f,
        )
      : holdsResult
        ? requestOfCompletion({ ...completion, f })
        : (this.#entries.value(record.argument(f)) ?? null);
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

  /** Unrecognized fields, and recognized ones that this record has no use for. */
  #unusedIn(record: FileRecord, { f, previous, type }: Entry): readonly string[] {
    const { names, unrecognized } = record.layout;
    if (record.layout.isPlain) return unrecognized;
    const unused: Field[] = this.#entries.meant(f) === "cas" ? [] : [...OF_CAS];
    const isShared = names.previous === names.output || names.previous === names.value;
    if (previous === undefined && !isShared) unused.push("previous");
    if (this.#shape === "events" && names.time !== undefined) unused.push(...OF_SPANS);
    else if (this.#shape === "events" || names.end !== undefined) unused.push("duration");
    if (this.#shape === "spans" && names.start !== undefined) unused.push("time");
    const status = record.flag("status") ?? record.get("status");
    if (status !== true && typeNamed(status) !== type && typeNamed(record.get("type")) === type)
      unused.push("status");
    const more = unused.flatMap((field) =>
      isEmpty(record.get(field)) ? [] : (names[field] ?? []),
    );
    return more.length === 0 ? unrecognized : [...unrecognized, ...more];
  }
}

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
