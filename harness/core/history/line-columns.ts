import { NEMESIS, type NodeId, type Process, type TimeNs } from "../ids.ts";
import type { Json } from "../values/json.ts";
import { JsonNumbers } from "../values/json-numbers.ts";
import { OP_TYPES, type Op, type OpType } from "./op.ts";

/** The fields of a line that {@link LineColumns} stores. */
export type StoredLine = Pick<Op, "process" | "type" | "f" | "value"> & {
  readonly [Name in "key" | "node" | "error" | "observed"]?: Op[Name] | undefined;
};

/** Allocating an array costs more than filling it, so small columns grow in large steps. */
const SMALL_CAPACITY = 8_192;
/** The code of a field that a line does not have. */
const ABSENT = 0;

/**
 * The lines of a history, with one array for each field. A line takes 41 bytes, of which only 8 are on the heap, plus
 * its value if that is a string, an array or an object. Lines are addressed by position, from 0, and can only be
 * appended, so a history can share the columns with the run that is still recording.
 */
export class LineColumns {
  length = 0;
  /** The positions of the nemesis lines. */
  readonly nemesisPositions: number[] = [];
  #time: Float64Array;
  #type: Uint8Array;
  #process: Int32Array;
  #f: Int32Array;
  #key: Int32Array;
  #node: Int32Array;
  #error: Int32Array;
  #observed: Int32Array;
  readonly #values: Json[] = [];
  readonly #observations: Json[] = [];
  readonly #processes = new JsonNumbers();
  readonly #fs = new JsonNumbers();
  readonly #keys = new JsonNumbers();
  readonly #nodes = new JsonNumbers();
  readonly #errors = new JsonNumbers();

  /** @param capacity the expected number of lines. */
  constructor(capacity = 8) {
    this.#time = new Float64Array(capacity);
    this.#type = new Uint8Array(capacity);
    this.#process = new Int32Array(capacity);
    this.#f = new Int32Array(capacity);
    this.#key = new Int32Array(capacity);
    this.#node = new Int32Array(capacity);
    this.#error = new Int32Array(capacity);
    this.#observed = new Int32Array(capacity);
  }

  append(time: TimeNs, line: StoredLine): void {
    const { process, type, f, key, value, node, error, observed } = line;
    const at = this.length;
    if (at === this.#time.length) this.#grow();
    this.#time[at] = time;
    this.#type[at] = type === "invoke" ? 0 : type === "ok" ? 1 : type === "fail" ? 2 : 3;
    if (process === NEMESIS) this.nemesisPositions.push(at);
    else this.#process[at] = 1 + this.#processes.numberOf(process);
    this.#f[at] = this.#fs.numberOf(f);
    if (key !== undefined) this.#key[at] = 1 + this.#keys.numberOf(key);
    if (node !== undefined) this.#node[at] = 1 + this.#nodes.numberOf(node);
    if (error !== undefined) this.#error[at] = 1 + this.#errors.numberOf(error);
    if (observed !== undefined) this.#observed[at] = this.#observations.push(observed);
    this.#values.push(value);
    this.length = at + 1;
  }

  time(at: number): TimeNs {
    return this.#time[at] as TimeNs;
  }

  type(at: number): OpType {
    return OP_TYPES[this.#type[at] as number] as OpType;
  }

  isNemesis(at: number): boolean {
    return this.#process[at] === ABSENT;
  }

  process(at: number): Process {
    return (decoded(this.#processes, this.processCode(at)) ?? NEMESIS) as Process;
  }

  /** Codes are small numbers for use as array indexes. Equal processes have equal codes, all below `processCodes`. */
  processCode(at: number): number {
    return this.#process[at] as number;
  }

  get processCodes(): number {
    return 1 + this.#processes.values.length;
  }

  f(at: number): string {
    return this.#fs.values[this.fCode(at)] as string;
  }

  /** The position of the line's `f` in {@link fNames}. */
  fCode(at: number): number {
    return this.#f[at] as number;
  }

  get fNames(): readonly string[] {
    return this.#fs.values as string[];
  }

  key(at: number): Json | undefined {
    return decoded(this.#keys, this.keyCode(at));
  }

  /** Like {@link processCode}. All lines without a key share one code. */
  keyCode(at: number): number {
    return this.#key[at] as number;
  }

  get keyCodes(): number {
    return 1 + this.#keys.values.length;
  }

  value(at: number): Json {
    return this.#values[at] as Json;
  }

  node(at: number): NodeId | undefined {
    return decoded(this.#nodes, this.#node[at] as number) as NodeId | undefined;
  }

  error(at: number): Json | undefined {
    return decoded(this.#errors, this.#error[at] as number);
  }

  observed(at: number): Json | undefined {
    const code = this.#observed[at] as number;
    return code === ABSENT ? undefined : this.#observations[code - 1];
  }

  /** A new object for the line, whose `index` is its position. */
  opAt(at: number): Op {
    return opOf(at, this.time(at), {
      process: this.process(at),
      type: this.type(at),
      f: this.f(at),
      key: this.key(at),
      value: this.value(at),
      node: this.node(at),
      error: this.error(at),
      observed: this.observed(at),
    });
  }

  #grow(): void {
    const capacity = Math.max(2 * this.length, Math.min(16 * (this.length + 1), SMALL_CAPACITY));
    this.#time = copied(this.#time, new Float64Array(capacity));
    this.#type = copied(this.#type, new Uint8Array(capacity));
    this.#process = copied(this.#process, new Int32Array(capacity));
    this.#f = copied(this.#f, new Int32Array(capacity));
    this.#key = copied(this.#key, new Int32Array(capacity));
    this.#node = copied(this.#node, new Int32Array(capacity));
    this.#error = copied(this.#error, new Int32Array(capacity));
    this.#observed = copied(this.#observed, new Int32Array(capacity));
  }
}

/** Builds every line with the same property order, so that code that scans a history sees few object shapes. */
export function opOf(index: number, time: TimeNs, line: StoredLine): Op {
  const { process, type, f, key, value, node, error, observed } = line;
  const op: { -readonly [K in keyof Op]: Op[K] } =
    key === undefined
      ? { index, time, process, type, f, value }
      : { index, time, process, type, f, key, value };
  if (node !== undefined) op.node = node;
  if (error !== undefined) op.error = error;
  if (observed !== undefined) op.observed = observed;
  return op;
}

function decoded({ values }: JsonNumbers, code: number): Json | undefined {
  return code === ABSENT ? undefined : values[code - 1];
}

function copied<T extends Float64Array | Int32Array | Uint8Array>(from: T, to: T): T {
  to.set(from);
  return to;
}
