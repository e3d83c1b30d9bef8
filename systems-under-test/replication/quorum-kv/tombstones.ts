import { jsonEqual } from "../../../harness/core/values/json.ts";
import type { Quorum } from "./node.ts";
import { type FetchRounds, readQuorum } from "./read-quorum.ts";
import type { Key, State } from "./values.ts";

export const TOMBSTONE_TIMER = "tombstones";
const EARLY_MS = 100;
/** The number of scans per `tombstone-ms`. */
const SCANS_PER_AGE = 4;

/**
 * Collects tombstones. That is safe once all home nodes have the tombstone and no older write can still arrive from a
 * message, a hint or a paused node. The node checks the first condition and relies on the tombstone's age for the
 * second. Siblings and CRDTs are never collected, because their record of removals is part of the value.
 */
export class Tombstones {
  readonly #quorum: Quorum;
  readonly #fetches: FetchRounds;
  /** When this node first saw each tombstone. */
  readonly #seen = new Map<Key, { readonly state: State; readonly atMs: number }>();

  constructor(quorum: Quorum, fetches: FetchRounds) {
    this.#quorum = quorum;
    this.#fetches = fetches;
  }

  start(): void {
    const ageMs = this.#ageMs;
    if (ageMs > 0) this.#quorum.env.setTimer(TOMBSTONE_TIMER, Math.ceil(ageMs / SCANS_PER_AGE));
  }

  onTimer(): void {
    const { env, storage, values } = this.#quorum;
    this.start();
    const nowMs = env.clock.monotonic();
    for (const [key, state] of [...storage.states]) {
      const seen = this.#seen.get(key);
      if (values.forget(state) === state) this.#seen.delete(key);
      else if (seen === undefined || seen.state !== state)
        this.#seen.set(key, { state, atMs: nowMs });
      else if (nowMs - seen.atMs >= this.#ageMs) this.#consider(key, state);
    }
  }

  get #ageMs(): number {
    const { bugs, settings, values } = this.#quorum;
    if (bugs.has("tombstone-too-early")) return EARLY_MS;
    return values.kind === "stamped" && settings.conflict.startsWith("lww")
      ? settings.tombstoneMs
      : 0;
  }

  #consider(key: Key, state: State): void {
    const { bugs, placement, settings } = this.#quorum;
    if (bugs.has("tombstone-too-early")) {
      this.#collect(key, state);
      return;
    }
    const homes = placement.homesOf(key);
    let agreed = 0;
    const onCopy = (other: State | null): void => {
      if (other !== null && !jsonEqual(other, state)) return;
      if (++agreed === homes.length) this.#collect(key, state);
    };
    readQuorum(this.#quorum, this.#fetches, {
      key,
      timeoutMs: settings.requestTimeoutMs,
      onQuorum: (copies) => {
        for (const copy of copies) onCopy(copy.state);
      },
      onLate: (copy) => onCopy(copy.state),
      onFailure: () => {},
    });
  }

  #collect(key: Key, state: State): void {
    const { env, storage, values } = this.#quorum;
    if (storage.get(key) !== state) return;
    this.#seen.delete(key);
    storage.put(key, values.forget(state));
    env.note("tombstone-collected", { key });
  }
}
