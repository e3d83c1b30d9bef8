import { UsageError } from "../../../core/errors.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { longDigitsOf, wordOf } from "../../../core/values/exact.ts";
import { canonicalJson, type Json, type JsonObject, jsonEqual } from "../../../core/values/json.ts";
import type { Entry, EntrySink, SkipReason } from "../format.ts";
import { NO_PROCESS } from "../processes.ts";
import { dateOf } from "../times.ts";
import { UnclearFields } from "../unclear-fields.ts";
import { fieldNamed, plainName } from "./field-names.ts";
import { isRead, isWrite } from "./outcomes.ts";

/** Names that describe how an operation was run or logged, and never what it did. */
const METADATA =
  /^(?:(?:trace|span|request|req|op|operation|txn|tx|msg|correlation|run|test)id|host(?:name)?|server|endpoint|peer|ip|port|node(?:id|name)|client(?:id)?|region|zone|dc|datacenter|replica|leader|term|notes?|comments?|remarks?|description|msg|message|level|logger|debug|exception|stacktrace|attempts?|retry|retries|(?:latency|elapsed|duration|timeout)\w*|seq|seqnum|sequence|line|row|column1|unnamed0|meta(?:data)?)$/;
const LIKE_A_KEY =
  /key|register|object|^(?:reg|obj|table|bucket|namespace|collection|path|item|cell|var|variable|resource)(?:id|name)?$/;
const LIKE_A_TIME =
  /time|stamp|clock|date$|nanos|micros|millis|start|began|finish|^(?:at|when|t\d|tick|wall|epoch)$/;

const LIKE_A_BOUND =
  /limit|size|count|max|page|first|last|top|take|skip|after|before|from|until|token/;

/** Completes the `what` of a field that may restrict a scan. */
export const ON_SCANS = " of a scan";

/** The number of distinct values that are kept for each field. */
const MOST_VALUES = 1_000;
/** A field with a new value in each of this many operations identifies the operation, so it is not a key. */
const FEWEST_IDENTIFIERS = 8;

/** How a file records time: not at all, as it should, or with only one side of each operation. */
type Timing = "none" | "complete" | "no-start" | "no-end";

/** What is known about one unrecognized field. */
class Survey {
  readonly name: string;
  readonly plain: string;
  readonly note: SkipReason;
  readonly isMetadata: boolean;
  /** The first line on which a client's record has a value in it, and that value. */
  example: readonly [line: number, value: Json] | null = null;
  /** How many operations start with a value in it, and the first distinct values. */
  count = 0;
  readonly values = new Set<string>();
  /** Whether two operations on one key differ in it. */
  splitsKeys = false;
  isOnEmptyRead = false;
  isOnEmptyWrite = false;
  isOnWrite = false;
  /** The first line on which a scan has a value in it, and whether another operation has one. */
  scanLine: number | null = null;
  isOnOthers = false;
  /** How many records hold a number in it, and whether it never decreases within a process. */
  numberCount = 0;
  isRising = true;
  /** Whether it grows between an invocation and its completion, as a clock does and a key does not. */
  growsWithinOperation = false;
  /** Whether it differs between an invocation and its completion, which a key never does. */
  changesWithinOperation = false;
  readonly #atStart = new Map<Entry["process"], Json>();
  readonly #byKey = new Map<string, string>();
  readonly #latest = new Map<Entry["process"], number>();

  constructor(name: string, extra: readonly string[]) {
    this.name = wordOf(name);
    this.plain = plainName(name.slice(name.indexOf(".") + 1));
    this.isMetadata = METADATA.test(this.plain) || extra.includes(this.name);
    this.note = {
      what: `field "${this.name}"`,
      why: `Faultline does not use this field; map it with --field NAME=${shellWord(this.name)}, or hide this note with --field ignore=${shellWord(this.name)}`,
      mayHide: false,
    };
  }

  take(value: Json, entry: Entry, isStart: boolean): void {
    const { f, key, line, process, type } = entry;
    this.example ??= [line, value];
    if (value !== false && value !== 0) {
      if (f === "scan" || f === "range") this.scanLine ??= line;
      else this.isOnOthers = true;
    }
    if (typeof value === "boolean" && !this.name.includes(".")) return;
    if (isWrite(f)) this.isOnWrite = true;
    if (isEmpty(entry.value)) {
      if (type === "ok" && isRead(f)) this.isOnEmptyRead = true;
      if (isStart && isWrite(f)) this.isOnEmptyWrite = true;
    }
    if (typeof value === "number" || longDigitsOf(value) !== null) {
      const number = Number(longDigitsOf(value) ?? value);
      const before = this.#latest.get(process) ?? number;
      this.numberCount++;
      if (number < before) this.isRising = false;
      if (number > before && !isStart) this.growsWithinOperation = true;
      this.#latest.set(process, number);
    }
    if (!isStart) {
      const before = this.#atStart.get(process) ?? value;
      this.#atStart.delete(process);
      this.changesWithinOperation ||= !jsonEqual(before, value);
      return;
    }
    if (type === "invoke") this.#atStart.set(process, value);
    this.count++;
    if (this.values.size === MOST_VALUES) return;
    const text = canonicalJson(value);
    this.values.add(text);
    if (key === undefined || this.splitsKeys) return;
    const keyText = canonicalJson(key);
    this.splitsKeys = (this.#byKey.get(keyText) ?? text) !== text;
    this.#byKey.set(keyText, text);
  }
}

/**
 * Reports the fields that Faultline does not know, and finds those that could be the key, the value, the time or the process.
 * That depends on the data: a field can be the key only if the file has no other, and if the field varies.
 */
export class UnrecognizedFields {
  /** See `Layout.hasOwnNames`. */
  hasOwnNames = false;
  readonly #sink: EntrySink;
  readonly #extra: readonly string[];
  /** Jepsen keeps its keys in the values, so no field next to its keywords is a key. */
  readonly #isEdn: boolean;
  readonly #surveys = new Map<string, Survey>();
  #recordCount = 0;
  #startCount = 0;
  #hasInvocations = false;
  #hasKey = false;
  /** Whether some operation starts with a value that cannot hold keys, unlike `[key value]` or a transaction. */
  #hasPlainValue = false;
  #hasTime = false;
  #hasProcess = false;
  #hasReadValue = false;
  #hasWriteValue = false;

  constructor(sink: EntrySink, extra: readonly string[], syntax: string) {
    this.#extra = extra;
    this.#isEdn = syntax === "edn";
    this.#sink = sink;
  }

  /** Takes what each record of a client says, with or without unrecognized fields. */
  watch({ f, key, process, time, type, value }: Entry): void {
    this.#recordCount++;
    if (key !== undefined) this.#hasKey = true;
    if (time !== undefined) this.#hasTime = true;
    if (process !== NO_PROCESS) this.#hasProcess = true;
    if (type === "invoke") this.#hasInvocations = true;
    if (type === "invoke" || !this.#hasInvocations) {
      this.#startCount++;
      if (!Array.isArray(value)) this.#hasPlainValue = true;
      if (!this.#hasWriteValue && !isEmpty(value) && isWrite(f)) this.#hasWriteValue = true;
    }
    if (!this.#hasReadValue && type === "ok" && !isEmpty(value) && isRead(f))
      this.#hasReadValue = true;
  }

  /** @param entry what the record says; null for a record of the nemesis. */
  take(names: readonly string[], record: JsonObject, line: number, entry: Entry | null): void {
    for (const name of names) {
      let survey = this.#surveys.get(name);
      if (survey === undefined) {
        survey = new Survey(name, this.#extra);
        this.#surveys.set(name, survey);
      }
      this.#sink.skip(survey.note, line);
      const value = record[name] ?? null;
      if (entry !== null && !survey.isMetadata && !isEmpty(value))
        survey.take(value, entry, entry.type === "invoke" || !this.#hasInvocations);
    }
  }

  /** @throws UnclearFields if the file can be checked both with and without a field, and otherwise UsageError. */
  refuseSuspects(spans: "none" | "complete" | "no-end"): void {
    const ofEvents = this.#hasInvocations ? "complete" : "no-start";
    const timing = spans !== "none" ? spans : this.#hasTime ? ofEvents : "none";
    const unclear: { readonly field: string; readonly name: string; readonly error: UsageError }[] =
      [];
    for (const survey of this.#surveys.values()) {
      const { example, isOnOthers, name, plain, scanLine } = survey;
      if (scanLine !== null && (!isOnOthers || LIKE_A_BOUND.test(plain))) {
        const why = "each scan is checked as a read of its whole prefix";
        this.#sink.skip({ what: `field "${name}"${ON_SCANS}`, why, mayHide: false }, scanLine);
      }
      const field = example && this.#couldBe(survey, example[1], timing);
      if (example === null || field === null) continue;
      const error = this.#refusal(name, example, field);
      const isOnlyKey = field === "key" && !this.#hasKey && !(this.hasOwnNames && this.#isEdn);
      if (isOnlyKey || (this.hasOwnNames && field === "value"))
        unclear.push({ field, name, error });
      else if (!this.hasOwnNames) throw error;
    }
    if (unclear[0] === undefined) return;
    const extra = unclear.map(({ name }) => name);
    const keys = unclear.filter(({ field }) => field === "key").map(({ name }) => name);
    throw new UnclearFields(unclear[0].error, [
      { extra },
      ...unclear.map(({ field, name }) => ({ extra, fields: { [field]: name } })),
      ...(keys.length > 1 ? [{ extra, fields: { key: keys.join(",") } }] : []),
    ]);
  }

  #refusal(name: string, [line, value]: readonly [number, Json], field: string): UsageError {
    const shown = `${this.#sink.file}:${line}: the field "${name}" (${canonicalJson(value).slice(0, 60)}) is not recognized`;
    const ignore = `If the result does not depend on it, add --field ignore=${shellWord(name)}.`;
    if (field === "argument")
      return new UsageError(`${shown}, and is part of the operation's input or output`, {
        hint: `If it is one of Faultline's fields, map it, as in --field output=${shellWord(name)}. ${ignore}`,
      });
    const more = field === "key" && this.#hasKey ? ",KEY (where KEY is the other key field)" : "";
    return new UsageError(`${shown}, and could be the ${field}`, {
      hint: `If it is, add --field ${field}=${shellWord(name)}${more}. ${ignore}`,
    });
  }

  #couldBe(survey: Survey, example: Json, timing: Timing): string | null {
    const { count, name, numberCount, plain, values } = survey;
    const mayBeKey = !survey.changesWithinOperation && (fieldNamed(name) ?? "key") === "key";
    if (mayBeKey && LIKE_A_KEY.test(plain) && count > 0)
      if (this.#hasKey ? survey.splitsKeys : this.#hasPlainValue || values.size > 1) return "key";
    const isAlwaysNumber = numberCount === this.#recordCount;
    const isTime =
      dateOf(example) !== null ||
      (LIKE_A_TIME.test(plain) && typeof example !== "boolean") ||
      (isAlwaysNumber && survey.isRising && survey.growsWithinOperation);
    if (isTime) return MISSING_TIME[timing];
    if (timing === "no-end" && numberCount > 0) return "end";
    if (survey.isOnEmptyWrite && !this.#hasWriteValue) return "value";
    if (survey.isOnEmptyRead && !this.#hasReadValue && (!survey.isOnWrite || count === 0))
      return "value";
    const varies = values.size > 1 || (values.size === 1 && count < this.#startCount);
    const isIdentifier =
      count >= FEWEST_IDENTIFIERS && values.size === Math.min(count, MOST_VALUES);
    const groups = varies && 2 * count >= this.#startCount && !isIdentifier;
    if (groups && mayBeKey && !this.#hasKey && this.#hasPlainValue) return "key";
    if (groups && !this.#hasProcess) return "process";
    if (
      isAlwaysNumber &&
      survey.isRising &&
      varies &&
      !this.#hasInvocations &&
      timing !== "complete"
    )
      return "start";
    // A put of the MIT labs since 2025 succeeds only at its version, even if all versions are 0.
    return /^(?:input|output)\./i.test(name) && (varies || plain === "version") ? "argument" : null;
  }
}

const MISSING_TIME: Readonly<Record<Timing, string | null>> = {
  none: "time",
  complete: null,
  "no-start": "start",
  "no-end": "end",
};

export function isEmpty(value: Json | undefined): value is null | undefined | "" {
  return value === undefined || value === null || value === "";
}
