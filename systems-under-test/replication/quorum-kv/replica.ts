import type { NodeId } from "../../../harness/core/ids.ts";
import type { PeerMessageOf } from "./messages.ts";
import type { Quorum } from "./node.ts";
import { compareStamps, type Stamp } from "./stamps.ts";
import { type Key, learned, type State } from "./values.ts";

/**
 * The replica side of a node. It sends a state or an acknowledgment only after the data is on disk, because other nodes
 * rely on it surviving a crash.
 */
export class Replica {
  readonly #quorum: Quorum;

  constructor(quorum: Quorum) {
    this.#quorum = quorum;
  }

  /** Returns the local state of a key. With sloppy quorums, this includes hints kept for other nodes. */
  fetch(key: Key, response: (state: State | null) => void): void {
    const { settings, storage, values } = this.#quorum;
    let state = storage.get(key);
    if (settings.sloppy) {
      for (const hint of storage.hints)
        if (hint.key === key) state = learned(values, state, hint.state);
    }
    storage.writes.whenDurable(() => response(state));
  }

  /** Stores a state and replies once it is durable, with the local timestamp if that is newer. */
  replicate(
    { key, state, fresh, hintFor }: PeerMessageOf<"replicate">,
    response: (newest: Stamp | null) => void,
  ): void {
    const { clock, settings, storage, values } = this.#quorum;
    if (values.kind === "stamped" && settings.conflict === "lww-hlc")
      clock.observe(values.stampOf(state));
    const newest = fresh ? this.#newerThan(key, state) : null;
    if (hintFor === null) {
      this.learn(key, state);
      this.#forward(key, state);
    } else {
      this.keepHint(hintFor, key, state);
    }
    storage.writes.whenDurable(() => response(newest));
  }

  /** Merges a state into the local one. */
  learn(key: Key, state: State): void {
    const { storage, values } = this.#quorum;
    const before = storage.get(key);
    const after = learned(values, before, state);
    if (after !== before) storage.put(key, after);
  }

  /** Applies a state from read repair or anti-entropy. */
  repair(key: Key, state: State): void {
    const { bugs, storage } = this.#quorum;
    if (bugs.has("repair-writes-older")) storage.put(key, state);
    else this.learn(key, state);
  }

  /** Stores a delivered hint and replies once it is durable. */
  takeHint(key: Key, state: State, response: () => void): void {
    const { bugs, storage } = this.#quorum;
    this.learn(key, state);
    if (!bugs.has("hint-to-wrong-node")) this.#forward(key, state);
    storage.writes.whenDurable(response);
  }

  keepHint(to: NodeId, key: Key, state: State): void {
    const { settings, storage, values } = this.#quorum;
    if (settings.hintMs === 0) return;
    const before = storage.hintFor(to, key);
    const after = learned(values, before, state);
    if (after !== before) storage.putHint(to, key, after);
  }

  /** If this node is not a home node of the key, the sender's member list is stale, so forward the state. */
  #forward(key: Key, state: State): void {
    const { env, placement } = this.#quorum;
    if (placement.isHome(env.self, key)) return;
    for (const home of placement.homesOf(key)) this.keepHint(home, key, state);
  }

  #newerThan(key: Key, state: State): Stamp | null {
    const { storage, values } = this.#quorum;
    const own = storage.get(key);
    if (values.kind !== "stamped" || own === null) return null;
    const stamp = values.stampOf(own);
    return compareStamps(stamp, values.stampOf(state)) > 0 ? stamp : null;
  }
}
