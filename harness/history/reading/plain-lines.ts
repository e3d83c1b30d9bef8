import { LineColumns, type StoredLine } from "../../core/history/line-columns.ts";
import { NEMESIS, type Process } from "../../core/ids.ts";
import { type Json, jsonEqual } from "../../core/values/json.ts";
import type { Entry } from "./format.ts";
import { type KeyIn, KeySearch } from "./keys.ts";
import type { NamedEntry } from "./processes.ts";

/**
 * Stores entries directly in columns if they need none of `HistoryBuilder`'s processing. That is true of the files that
 * runs write: one entry on each line, numbered processes, ascending times, and an invocation before each completion.
 */
export class PlainLines {
  readonly lines = new LineColumns();
  readonly #keySearch = new KeySearch();
  #keyIn: KeyIn | null;
  /** The value of each process's pending invocation, or undefined if it has none. */
  readonly #pending = new Map<Process, Json | undefined>();
  #lastTime = 0;

  constructor(keyIn: KeyIn | undefined) {
    this.#keyIn = keyIn ?? null;
  }

  /** Whether `lines` is the finished history, if no more entries follow. */
  get isComplete(): boolean {
    return this.#keyIn === "field" && this.lines.length > 0;
  }

  /** @returns false if the entry needs processing. It was then not stored. */
  take(entry: Entry): boolean {
    if (!this.#isPlain(entry)) return false;
    this.#keyIn ??= this.#keySearch.take(entry);
    if (this.#keyIn === "value") return false;
    const { process, time, type } = entry;
    let { value } = entry;
    if (process !== NEMESIS) {
      const invoked = this.#pending.get(process);
      if ((type === "invoke") !== (invoked === undefined)) return false;
      if (Array.isArray(value)) value = smallest(value, invoked);
      this.#pending.set(process, type === "invoke" ? value : undefined);
    }
    this.lines.append(time, value === entry.value ? entry : lineOf(entry, value));
    this.#lastTime = time;
    return true;
  }

  /** The stored lines as the entries that they came from. */
  entries(): Entry[] {
    return Array.from({ length: this.lines.length }, (_, at) =>
      Object.assign(this.lines.opAt(at), { line: at + 1 }),
    );
  }

  #isPlain(entry: Entry): entry is NamedEntry & { readonly time: number; readonly value: Json } {
    const { process, time } = entry;
    return (
      entry.line === this.lines.length + 1 &&
      entry.arrayIndex === undefined &&
      (entry.final ?? entry.seekToBeginning ?? entry.rebalanceLog) === undefined &&
      entry.result === undefined &&
      entry.previous === undefined &&
      entry.value !== undefined &&
      Number.isSafeInteger(time) &&
      (time as number) >= this.#lastTime &&
      (process === NEMESIS || (Number.isSafeInteger(process) && (process as number) >= 0))
    );
  }
}

/** Most completions repeat the value of their invocation. A copy drops the spare capacity that parsing left. */
function smallest(value: readonly Json[], invoked: Json | undefined): Json {
  return invoked !== undefined && jsonEqual(invoked, value) ? invoked : value.slice();
}

function lineOf(
  { process, type, f, key, node, error, observed }: NamedEntry,
  value: Json,
): StoredLine {
  return { process, type, f, key, value, node, error, observed };
}
