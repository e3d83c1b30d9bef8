import type { NodeId } from "../../../harness/core/ids.ts";
import type { Quorum } from "./node.ts";
import type { Replica } from "./replica.ts";
import type { Hint } from "./storage.ts";

export const HINT_TIMER = "hints";
/** The maximum number of hints sent per interval. */
const BATCH = 50;

/** Hinted handoff (Dynamo, section 4.6). A hint is kept until its target node has synced it. */
export class Hints {
  readonly #quorum: Quorum;
  readonly #replica: Replica;
  /** The hints in flight, by message ID. */
  readonly #sent = new Map<string, Hint>();
  #count = 0;

  constructor(quorum: Quorum, replica: Replica) {
    this.#quorum = quorum;
    this.#replica = replica;
  }

  start(): void {
    const { env, settings } = this.#quorum;
    if (settings.hintMs > 0) env.setTimer(HINT_TIMER, settings.hintMs);
  }

  onTimer(): void {
    const { env, placement, storage } = this.#quorum;
    this.start();
    if (storage.hintCount === 0) return;
    for (const hint of storage.hints)
      if (hint.to === env.self || !placement.isHome(hint.to, hint.key)) this.#redirect(hint);
    const batch = storage.hints.slice(0, BATCH);
    storage.writes.whenDurable(() => {
      for (const hint of batch) this.#send(hint);
    });
  }

  onHandedOver(id: string): void {
    const hint = this.#sent.get(id);
    if (!hint) return;
    this.#sent.delete(id);
    const { to, key, state } = hint;
    // Keep the hint if newer writes were merged into it after it was sent.
    const { storage } = this.#quorum;
    if (storage.hintFor(to, key) === state) storage.putHint(to, key, null);
  }

  #send(hint: Hint): void {
    const { env, storage } = this.#quorum;
    const { key, state } = hint;
    const id = this.#idOf(hint) ?? `${storage.boot}.${++this.#count}`;
    this.#sent.set(id, hint);
    env.send(this.#receiverOf(hint), { type: "hand_over", id, key, state });
  }

  /** A resent hint keeps its ID, so that the reply to an earlier attempt also counts. */
  #idOf({ to, key, state }: Hint): string | null {
    for (const [id, sent] of this.#sent) {
      if (sent.to === to && sent.key === key && sent.state === state) return id;
    }
    return null;
  }

  #receiverOf({ to }: Hint): NodeId {
    const { bugs, env } = this.#quorum;
    if (!bugs.has("hint-to-wrong-node")) return to;
    const others = [...env.peers].sort();
    return others[(others.indexOf(to) + 1) % others.length] ?? to;
  }

  /** Redirects a hint to the key's current home nodes after the key has moved. */
  #redirect({ to, key, state }: Hint): void {
    const { env, placement, storage } = this.#quorum;
    for (const home of placement.homesOf(key)) {
      if (home === env.self) this.#replica.learn(key, state);
      else this.#replica.keepHint(home, key, state);
    }
    storage.putHint(to, key, null);
  }
}
