import { NEMESIS } from "../../core/ids.ts";
import { elementsOf } from "../../core/values/exact.ts";
import { canonicalJson, isPair, type Json, jsonEqual } from "../../core/values/json.ts";
import type { StreamedLine } from "../../history/reading/streaming-pass.ts";

type Line = Pick<StreamedLine, "f" | "process" | "type" | "value">;

/** What operations named `read`, `write` and `cas` work on, if it is not a plain register. */
export type Disguised = "transactions" | "set" | "versioned-register" | "unwritten-collection";

/** A set's reads contain its early elements, so a sample of the first writes is enough. */
const MOST_REMEMBERED = 10_000;

/**
 * Tells registers from other data types that use the same operation names. It takes one line at a time, so that the streaming
 * check can use it. One read that returns a written value confirms a register, whatever the shape of that value.
 */
export class RegisterShape {
  readonly #initial: Json;
  readonly #written = new Set<string>();
  /** Processes whose open write has no version yet: `[nil value]`. */
  readonly #unversioned = new Set<Line["process"]>();
  #isConfirmed = false;
  #likely: Disguised | null = null;
  #certain: Disguised | null = null;

  constructor(initial: Json) {
    this.#initial = initial;
  }

  visit({ f, process, type, value = null }: Line): void {
    if (value === null || process === NEMESIS) return;
    if (f === "read" && type === "invoke" && isTransaction(value)) this.#certain = "transactions";
    if (this.#isConfirmed) return;
    if (isTransaction(value)) this.#likely = "transactions";
    if (f === "read" && type === "ok") this.#read(value);
    else if (f === "write") this.#write(process, type, value);
    else if (f === "cas" && isPair(value)) this.#remember(value[1]);
  }

  get hasWrites(): boolean {
    return this.#written.size > 0;
  }

  /** Whether reads return collections and never a written value. See `wrapperPaths`. */
  get mayBeWrapped(): boolean {
    return !this.#isConfirmed && this.#likely === "unwritten-collection";
  }

  /** Null if the lines so far fit a register. */
  get disguised(): Disguised | null {
    if (this.#certain !== null || this.#isConfirmed) return this.#certain;
    return this.#likely === "unwritten-collection" && this.hasWrites ? null : this.#likely;
  }

  #write(process: Line["process"], type: Line["type"], value: Json): void {
    if (type === "invoke") this.#remember(value);
    if (!isPair(value)) return;
    const hadNoVersion = this.#unversioned.delete(process);
    if (type === "invoke" && value[0] === null) this.#unversioned.add(process);
    if (type === "ok" && hadNoVersion && typeof value[0] === "number")
      this.#certain = "versioned-register";
  }

  #remember(value: Json): void {
    if (this.#written.size < MOST_REMEMBERED) this.#written.add(canonicalJson(value));
  }

  #read(value: Json): void {
    const isWritten = (it: Json) => this.#written.has(canonicalJson(it));
    this.#isConfirmed = isWritten(value);
    if (this.#isConfirmed || this.#likely === "transactions") return;
    if (!isCollection(value) || jsonEqual(value, this.#initial)) return;
    const elements = elementsOf(value);
    if (elements?.length === 0 || elements?.some(isWritten)) this.#likely = "set";
    else this.#likely ??= "unwritten-collection";
  }
}

const MICRO_OPERATIONS: readonly unknown[] = ["r", "w", "append", "read", "write"];

/** Whether a value is a list of micro-operations, such as `[[:r 1 nil] [:w 2 3]]`. */
export function isTransaction(value: Json): boolean {
  return Array.isArray(value) && value.length > 0 && value.every(isMicroOperation);
}

function isMicroOperation(value: Json): boolean {
  if (!Array.isArray(value) || value.length < 2 || value.length > 3) return false;
  return MICRO_OPERATIONS.includes(value[0]);
}

/** Long numbers and some strings are objects too: see `core/values/exact.ts`. */
function isCollection(value: Json): boolean {
  if (typeof value !== "object" || value === null) return false;
  const [name = ""] = Array.isArray(value) ? [] : Object.keys(value);
  return !name.startsWith("#") || name === "#set" || name === "#map";
}
