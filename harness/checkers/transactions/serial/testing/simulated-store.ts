import { type Random, random, type Seed } from "../../../../core/random.ts";
import type { Micro, Session, Transaction } from "../../levels/testing/sessions.ts";

export interface StoreShape {
  readonly isolation: "snapshot-isolation" | "serializable";
  readonly sessions: number;
  readonly transactions: number;
  readonly opsEach: number;
  readonly keys: number;
  /** As a percentage of operations. */
  readonly reads: number;
  /** How often a commit skips its conflict check, and how often a read returns an old version. */
  readonly faults: number;
}

interface Running {
  readonly snapshot: number;
  readonly ops: readonly Pick<Micro, "f" | "key">[];
}

/** A history of a multi-version store. Transactions overlap at random, and conflicting ones are omitted. */
export function simulatedStore(seed: Seed, shape: StoreShape): readonly Session[] {
  const chance = random(seed, "store");
  const store = new Store(shape, chance);
  const sessions = Array.from({ length: shape.sessions }, (): Transaction[] => []);
  const running = new Map<number, Running>();
  const faultyAt = new Set(
    Array.from({ length: shape.faults }, () =>
      chance.between(Math.floor(shape.transactions / 2), shape.transactions - 1),
    ),
  );
  for (let committed = 0; committed < shape.transactions; ) {
    const session = chance.below(shape.sessions);
    const own = running.get(session);
    if (own === undefined) {
      running.set(session, { snapshot: store.now, ops: store.draw() });
      continue;
    }
    running.delete(session);
    const transaction = store.commit(own, faultyAt.has(committed));
    if (transaction === null) continue;
    sessions[session]?.push(transaction);
    committed++;
  }
  return sessions;
}

class Store {
  now = 0;
  readonly #shape: StoreShape;
  readonly #chance: Random;
  /** By key, when each version was committed, and its value. */
  readonly #versions = new Map<string, { readonly at: number; readonly value: number }[]>();
  #lastValue = 0;

  constructor(shape: StoreShape, chance: Random) {
    this.#shape = shape;
    this.#chance = chance;
  }

  draw(): Running["ops"] {
    return Array.from({ length: this.#shape.opsEach }, () => ({
      f: this.#chance.chance(this.#shape.reads, 100) ? "r" : "w",
      key: `k${this.#chance.below(this.#shape.keys)}`,
    }));
  }

  commit({ ops, snapshot }: Running, isFaulty: boolean): Transaction | null {
    const isChecked = ({ f }: Pick<Micro, "f">) =>
      f === "w" || this.#shape.isolation === "serializable";
    const isStale = (key: string) => (this.#versions.get(key)?.at(-1)?.at ?? 0) > snapshot;
    if (!isFaulty && ops.some((op) => isChecked(op) && isStale(op.key))) return null;
    const sight = isFaulty ? Math.max(0, snapshot - this.#chance.between(1, 20)) : snapshot;
    const own = new Map<string, number>();
    const micros = ops.map(({ f, key }): Micro => {
      if (f === "w") own.set(key, ++this.#lastValue);
      const seen = this.#versions.get(key)?.findLast(({ at }) => at <= sight)?.value ?? 0;
      return { f, key, value: own.get(key) ?? seen };
    });
    this.now++;
    for (const [key, value] of own)
      this.#versions.set(key, [...(this.#versions.get(key) ?? []), { at: this.now, value }]);
    return { outcome: "ok", ops: micros };
  }
}
