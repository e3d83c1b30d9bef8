import { type Random, random, type Seed } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import type { TxnLine } from "./txn-lines.ts";

/** A valid history of a store with blind writes. */
export interface LongShape {
  readonly transactions: number;
  /** Default: registers. */
  readonly write?: "w" | "append";
  readonly clients?: number;
  /** The number of keys in use at a time. */
  readonly keys?: number;
  /**
   * - `strict`: each transaction takes effect at one instant between its invocation and its completion.
   * - `stale`: read-only transactions read an old snapshot, which is serializable but not strictly.
   * - `snapshot`: snapshot isolation, in which the first committer wins.
   */
  readonly store?: "strict" | "stale" | "snapshot";
  /** One in this many transactions ends with an unknown outcome. Default: none. */
  readonly unknownEvery?: number;
}

/**
 * A small history to insert: rounds that run one after the other, each of concurrent transactions such as `r x 1, w y 2`. The first
 * round must write every key, so that the values that the keys had before do not matter.
 */
export interface Insertion {
  readonly rounds: readonly (readonly string[])[];
  /** The share of the transactions that come before it. */
  readonly at: number;
  /** Whether it uses the same keys as the other transactions. */
  readonly sharesKeys: boolean;
}

/** The processes of inserted transactions are numbered from here. */
export const INSERTED_PROCESS = 1_000_000;
/** A list is replaced by a new key after this many appends, as in Elle's generator. */
const MOST_APPENDS = 32;

type Micro = readonly [f: string, key: number, value: Json];

interface Running {
  readonly ops: readonly Micro[];
  readonly snapshot: number;
  done?: readonly Micro[] | null;
}

/** The lines of a long history that is valid, apart from the insertion. */
export function longHistory(seed: Seed, shape: LongShape, insertion?: Insertion): TxnLine[] {
  const { clients = 10, transactions, unknownEvery } = shape;
  const rng = random(seed, "long history");
  const store = new Store(shape, rng);
  const lines: TxnLine[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  const running = new Map<number, Running>();
  let pending = insertion;
  for (let started = 0; started < transactions || running.size > 0; ) {
    if (pending !== undefined && started >= pending.at * transactions) {
      lines.push(...store.insert(pending));
      pending = undefined;
    }
    const client = rng.below(clients);
    const process = processes[client] as number;
    const own = running.get(client);
    if (own === undefined && started < transactions) {
      const ops = store.draw();
      started++;
      running.set(client, { ops, snapshot: store.now });
      lines.push([process, "invoke", ops]);
    } else if (own !== undefined && own.done === undefined) own.done = store.execute(own);
    else if (own !== undefined) {
      const isUnknown = unknownEvery !== undefined && rng.chance(1, unknownEvery);
      const done = isUnknown ? null : own.done;
      lines.push([process, isUnknown ? "info" : done ? "ok" : "fail", done ?? own.ops]);
      if (isUnknown) processes[client] = process + clients;
      running.delete(client);
    }
  }
  return lines;
}

class Store {
  now = 0;
  readonly #shape: LongShape;
  readonly #rng: Random;
  readonly #write: string;
  readonly #active: number[];
  readonly #versions = new Map<number, { readonly at: number; readonly value: number }[]>();
  #lastValue = 0;

  constructor(shape: LongShape, rng: Random) {
    this.#shape = shape;
    this.#rng = rng;
    this.#write = shape.write ?? "w";
    this.#active = Array.from({ length: shape.keys ?? 10 }, (_, key) => key);
  }

  draw(): readonly Micro[] {
    return Array.from({ length: this.#rng.between(1, 4) }, (): Micro => {
      const place = this.#rng.below(this.#active.length);
      const key = this.#active[place] as number;
      if (this.#write === "append" && this.#versionsOf(key).length >= MOST_APPENDS)
        this.#active[place] = key + this.#active.length;
      return this.#rng.chance(1, 2) ? ["r", key, null] : [this.#write, key, ++this.#lastValue];
    });
  }

  /** Returns the transaction with the results of its reads, or null if it aborted. */
  execute({ ops, snapshot }: Running): readonly Micro[] | null {
    const { store = "strict" } = this.#shape;
    const writes = ops.filter(([f]) => f !== "r");
    const conflicts = ([, key]: Micro) => (this.#versionsOf(key).at(-1)?.at ?? 0) > snapshot;
    if (store === "snapshot" && writes.some(conflicts)) return null;
    const lag = store === "stale" && writes.length === 0 ? this.#rng.below(100) : 0;
    const sight = store === "snapshot" ? snapshot : this.now - lag;
    const at = ++this.now;
    return ops.map(([f, key, value]): Micro => {
      if (f !== "r") this.#versionsOf(key).push({ at, value: value as number });
      return f === "r"
        ? [f, key, this.#read(key, (it) => it <= sight || it === at)]
        : [f, key, value];
    });
  }

  /** `r x 1` returns the write `w x 1`. A list also has the appends before that one. */
  insert({ rounds, sharesKeys }: Insertion): readonly TxnLine[] {
    const [names, values] = [new Map<string, number>(), new Map<string, number>()];
    const keyOf = (name: string) => {
      const key = sharesKeys ? (this.#active[names.size] as number) : -1 - names.size;
      return names.get(name) ?? (names.set(name, key).get(name) as number);
    };
    const lines: TxnLine[] = [];
    for (const round of rounds) {
      const at = ++this.now;
      const parsed = round.map((text) => text.split(", ").map((op) => op.split(" ")));
      for (const [f, name = "", value] of parsed.flat()) {
        if (f !== "w") continue;
        values.set(`${name}${value}`, ++this.#lastValue);
        this.#versionsOf(keyOf(name)).push({ at, value: this.#lastValue });
      }
      for (const type of ["invoke", "ok"] as const)
        parsed.forEach((ops, each) => {
          const micros = ops.map(([f, name = "", label]): Micro => {
            const [key, value] = [keyOf(name), values.get(`${name}${label}`) ?? -1];
            if (f === "w") return [this.#write, key, value];
            const all = this.#versionsOf(key).map((it) => it.value);
            const list = [...all.slice(0, all.indexOf(value)), value];
            const result = this.#write === "w" ? value : list;
            return ["r", key, type === "ok" ? result : null];
          });
          lines.push([INSERTED_PROCESS + each, type, micros]);
        });
    }
    return lines;
  }

  #read(key: number, isVisible: (at: number) => boolean): Json {
    const versions = this.#versionsOf(key);
    if (this.#write === "w") return versions.findLast(({ at }) => isVisible(at))?.value ?? null;
    return versions.filter(({ at }) => isVisible(at)).map(({ value }) => value);
  }

  #versionsOf(key: number) {
    const versions = this.#versions.get(key) ?? [];
    this.#versions.set(key, versions);
    return versions;
  }
}
