import { random, type Seed } from "../../../core/random.ts";
import type { Json } from "../../../core/values/json.ts";
import { handleKeyValue, keyOf } from "./key-value.ts";
import type { Service } from "./service.ts";

/** The same number as in Maelstrom. */
const REPLICAS = 2;

interface Stamped {
  readonly stamp: number;
  readonly value: Json;
}

interface Replica {
  /** A Lamport clock. */
  clock: number;
  readonly values: Map<string, Stamped>;
  /** The keys that other replicas have written since the last merge into this one. */
  readonly unheard: Set<string>;
}

/**
 * Maelstrom's `lww-kv`: two replicas that each handle some of the requests. Before each request, one replica may be
 * merged into the other. The later timestamp wins, so acknowledged writes can be lost. A `cas` never creates a key.
 */
export function lastWriteWinsKeyValue(seed: Seed): Service {
  const rng = random(seed, "lww-kv");
  const replicas = Array.from(
    { length: REPLICAS },
    (): Replica => ({ clock: 0, values: new Map(), unheard: new Set() }),
  );
  return {
    answer(_client, request) {
      merge(rng.pick(replicas), rng.pick(replicas));
      const replica = rng.pick(replicas);
      const key = keyOf(request);
      const current = replica.values.get(key)?.value;
      const { reply, written } = handleKeyValue(request, current, { canCreate: false });
      if (written !== undefined) {
        replica.values.set(key, { stamp: replica.clock++, value: written });
        for (const other of replicas) if (other !== replica) other.unheard.add(key);
      }
      return reply;
    },
  };
}

/** On equal timestamps, the source's value wins. */
function merge(source: Replica, target: Replica): void {
  if (source === target) return;
  target.clock = Math.max(target.clock, source.clock);
  for (const key of target.unheard) {
    const incoming = source.values.get(key);
    const own = target.values.get(key);
    if (incoming && (!own || own.stamp <= incoming.stamp)) target.values.set(key, incoming);
  }
  target.unheard.clear();
}
