import type { CasInput, Operation, ReadInput, RegisterOutput, WriteInput } from "../index.ts";
import { randomStream } from "./random.ts";

export type Keyed = { readonly key: number };
export type BenchInput = (ReadInput | WriteInput | CasInput) & Keyed;
export type BenchOperation = Operation<BenchInput, RegisterOutput>;

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  /** The fraction of writes and compare-and-sets that never return. */
  readonly neverReturned: number;
  /** The number of distinct values. 0 gives every write a unique value. */
  readonly values: number;
  readonly seed: number;
}

/** Call and return positions by operation number. `byPoint` lists the operations in linearization order. */
interface Spans {
  /** Log positions: 0, 1, 2 and so on across all calls and returns. */
  readonly callAt: Int32Array;
  readonly returnAt: Int32Array;
  readonly byPoint: Int32Array;
}

/**
 * Generates a history that is linearizable by construction. Each client runs one operation at a time, which takes
 * effect between its call and its return. The mix is 50% reads, 25% writes and 25% compare-and-sets. If `values` is 0,
 * a failed compare-and-set reports the value that it found.
 *
 * Operations are small objects of one shape, and reads share their inputs. This keeps the history small, so that the
 * measured memory is mostly the checker's.
 */
export function generate(shape: Shape): BenchOperation[] {
  const random = randomStream(shape.seed);
  const { callAt, returnAt, byPoint } = spansOf(shape, random);
  const states = new Array<number>(shape.keys).fill(0);
  const reads = states.map((_, key) => ({ f: "read", key }) as const);
  let fresh = 0;
  const nextValue = () => (shape.values === 0 ? ++fresh : Math.floor(random() * shape.values));
  const history: BenchOperation[] = [];
  for (let id = 0; id < byPoint.length; id++) {
    const number = byPoint[id] as number;
    const key = Math.floor(random() * shape.keys);
    const kind = random();
    const state = states[key] as number;
    const returns = kind < 0.5 || random() >= shape.neverReturned;
    const add = (input: BenchInput, output: RegisterOutput) => {
      const call = callAt[number] as number;
      const end = returns ? (returnAt[number] as number) : null;
      history.push({ id, process: number % shape.clients, input, output, call, return: end });
    };
    if (kind < 0.5) {
      add(reads[key] as BenchInput, state);
      continue;
    }
    const happens = returns || random() < 0.5;
    const value = nextValue();
    if (kind < 0.75) {
      if (happens) states[key] = value;
      add({ f: "write", value, key }, null);
      continue;
    }
    const guess = shape.values === 0 ? Math.max(0, state - 1) : Math.floor(random() * shape.values);
    const from = random() < 0.5 ? state : guess;
    if (from === state && happens) states[key] = value;
    const failure = shape.values === 0 ? { observed: state } : false;
    add({ f: "cas", from, to: value, key }, from === state || failure);
  }
  return history;
}

function spansOf({ operations, clients }: Shape, random: () => number): Spans {
  const latency = () => -Math.log(1 - random()) * 1_000;
  const calls = new Float64Array(operations);
  const points = new Float64Array(operations);
  const ends = new Float64Array(operations);
  const free = Array.from({ length: clients }, () => random() * 1_000);
  for (let i = 0; i < operations; i++) {
    const client = i % clients;
    const call = (free[client] as number) + random() * 10;
    calls[i] = call;
    points[i] = call + latency();
    ends[i] = (points[i] as number) + latency();
    free[client] = ends[i] as number;
  }
  const { callAt, returnAt } = logPositions(calls, ends);
  return { callAt, returnAt, byPoint: indexesInOrder(points) };
}

function logPositions(calls: Float64Array, ends: Float64Array) {
  const count = calls.length;
  const moments = new Float64Array(2 * count);
  moments.set(calls);
  moments.set(ends, count);
  const callAt = new Int32Array(count);
  const returnAt = new Int32Array(count);
  indexesInOrder(moments).forEach((index, position) => {
    if (index < count) callAt[index] = position;
    else returnAt[index - count] = position;
  });
  return { callAt, returnAt };
}

function indexesInOrder(moments: Float64Array): Int32Array {
  const indexes = Int32Array.from(moments, (_, i) => i);
  return indexes.sort((a, b) => (moments[a] as number) - (moments[b] as number));
}

/** The number of histories to try. Not every history has a read that can be made provably stale. */
const MOST_ATTEMPTS = 1_000;

/** Keeps the derived seeds far apart, even modulo 2^32. */
const SEED_STEP = 0x9e37_79b1;

/**
 * Generates a history with one provably stale read. If the seed's history has no suitable read, tries derived seeds.
 * @throws Error if none of the histories has a suitable read.
 */
export function generateIllegal(shape: Shape): BenchOperation[] {
  for (let attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
    const illegal = makeIllegal(generate({ ...shape, seed: shape.seed + attempt * SEED_STEP }));
    if (illegal) return illegal;
  }
  throw new Error(`No stale read in ${MOST_ATTEMPTS} histories derived from seed ${shape.seed}`);
}

/**
 * Changes one read, about 90% into the history, to return a value that was definitely overwritten: every write of that
 * value that could precede the read returned before another write to the key was called, and that write returned before
 * the read was called. Returns null if there is no such read.
 */
function makeIllegal(history: readonly BenchOperation[]): BenchOperation[] | null {
  for (let at = Math.floor(history.length * 0.9); at < history.length; at++) {
    const read = history[at] as BenchOperation;
    if (read.input.f !== "read" || read.return === null) continue;
    const stale = staleValue(history, read);
    if (stale === undefined) continue;
    const changed = [...history];
    changed[at] = { ...read, output: stale };
    return changed;
  }
  return null;
}

function staleValue(history: readonly BenchOperation[], read: BenchOperation): number | undefined {
  const changes = history.filter(
    (one) => one.input.key === read.input.key && changedTo(one) !== undefined,
  );
  const lastChangeAt = changes
    .filter((one) => one.return !== null && one.return < read.call)
    .reduce((latest, one) => Math.max(latest, one.call), Number.NEGATIVE_INFINITY);
  const possible = new Set<number>();
  const gone = new Set<number>();
  for (const one of changes) {
    if (one.call > (read.return as number)) continue;
    const value = changedTo(one) as number;
    if (one.return === null || one.return >= lastChangeAt) possible.add(value);
    else gone.add(value);
  }
  return [...gone].filter((value) => !possible.has(value)).at(-1);
}

/** The value that the operation wrote, or may have written if it never returned. */
function changedTo({ input, output, return: end }: BenchOperation): number | undefined {
  if (input.f === "write") return input.value as number;
  return input.f === "cas" && (output === true || end === null) ? (input.to as number) : undefined;
}
