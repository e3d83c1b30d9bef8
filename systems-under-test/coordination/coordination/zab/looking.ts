import type { NodeId } from "../../../../harness/core/ids.ts";
import type { ZabContext, ZabRole } from "./context.ts";
import type { LookingMessage, ZabMessage } from "./messages.ts";

export const LOOKING_TIMER = "looking";

/** A node and the position at which its history ends. */
interface Candidate {
  readonly node: NodeId;
  readonly epoch: number;
  readonly zxid: number;
}

/**
 * Leader election. Nodes exchange the positions of their histories and pick the most recent one, which avoids copying.
 * The later phases decide whether that node can lead, so it is safe if two nodes both try.
 */
export class Looking implements ZabRole {
  readonly isReady = false;
  readonly #zab: ZabContext;
  /** Messages from nodes that already follow this node. */
  readonly early = new Map<NodeId, ZabMessage>();
  readonly #received = new Map<NodeId, Candidate>();
  #isSettled = false;

  constructor(zab: ZabContext) {
    this.#zab = zab;
    this.onTimer();
  }

  /** Decides at the second consecutive timer with a majority, which gives all looking nodes time to respond. */
  onTimer(): void {
    const { env, history, majority, setup } = this.#zab;
    if (this.#isSettled && this.#received.size + 1 >= majority) {
      const best = [...this.#received.values()].reduce(
        (one, other) => (this.#isBetter(other, one) ? other : one),
        this.#own(),
      );
      if (best.node === env.self) this.#zab.lead();
      else this.#zab.follow(best.node);
      return;
    }
    this.#isSettled = this.#received.size + 1 >= majority;
    const { currentEpoch: epoch, lastZxid: zxid } = history;
    for (const peer of env.peers) env.send(peer, { type: "looking", epoch, zxid });
    env.setTimer(LOOKING_TIMER, env.random.between(1, 2) * setup.settings.tickMs);
  }

  onLooking(from: NodeId, message: LookingMessage): void {
    if (message.type === "leading") this.#zab.follow(from);
    else this.#received.set(from, { node: from, epoch: message.epoch, zxid: message.zxid });
  }

  onMessage(from: NodeId, message: ZabMessage): void {
    this.early.set(from, message);
  }

  onClosed(node: NodeId): void {
    this.early.delete(node);
  }

  propose(): void {}

  #own(): Candidate {
    const { env, history } = this.#zab;
    return { node: env.self, epoch: history.currentEpoch, zxid: history.lastZxid };
  }

  #isBetter(one: Candidate, other: Candidate): boolean {
    const isBlind = this.#zab.setup.bugs.has("elect-stale-leader");
    if (!isBlind && one.epoch !== other.epoch) return one.epoch > other.epoch;
    if (!isBlind && one.zxid !== other.zxid) return one.zxid > other.zxid;
    return one.node > other.node;
  }
}
