import type { NodeId } from "../../../harness/core/ids.ts";
import { HashRing } from "../../kit/building-blocks/hash-ring.ts";
import type { QuorumSettings } from "./settings.ts";
import type { Key } from "./values.ts";

/** Assigns keys to the current members. */
export class Placement {
  readonly #settings: Pick<QuorumSettings, "n" | "vnodes">;
  #ring: HashRing;
  /** Each key's preference list over all members, cached. */
  readonly #orders = new Map<Key, readonly NodeId[]>();

  constructor(settings: Pick<QuorumSettings, "n" | "vnodes">, members: readonly NodeId[]) {
    this.#settings = settings;
    this.#ring = new HashRing(members, settings.vnodes);
  }

  get members(): readonly NodeId[] {
    return this.#ring.nodes;
  }

  change(members: readonly NodeId[]): void {
    this.#ring = new HashRing(members, this.#settings.vnodes);
    this.#orders.clear();
  }

  /** The key's home nodes: the first `n` nodes of its preference list, which store its replicas. */
  homesOf(key: Key): readonly NodeId[] {
    return this.#orderOf(key).slice(0, this.#settings.n);
  }

  /** The nodes that substitute for unreachable home nodes, in order of preference. */
  fallbacksOf(key: Key): readonly NodeId[] {
    return this.#orderOf(key).slice(this.#settings.n);
  }

  isHome(node: NodeId, key: Key): boolean {
    return this.homesOf(key).includes(node);
  }

  #orderOf(key: Key): readonly NodeId[] {
    let order = this.#orders.get(key);
    if (!order) {
      order = this.#ring.preferenceList(key, this.#ring.nodes.length);
      this.#orders.set(key, order);
    }
    return order;
  }
}
