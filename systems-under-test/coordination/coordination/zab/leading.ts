import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Command } from "../command.ts";
import type { ZabContext, ZabRole } from "./context.ts";
import { firstZxidOf } from "./history.ts";
import type { Proposal, ZabMessage } from "./messages.ts";

/** The leader's view of one follower. */
interface Follower {
  /** Whether the follower has accepted this epoch. */
  hasAccepted: boolean;
  /** Whether the follower is sent new proposals. */
  isInStep: boolean;
  /** The last zxid of this leader's history that is durable on the follower. Null until it acknowledges one. */
  acknowledged: number | null;
}

/** The leader's side of Zab's three phases (Junqueira, Reed and Serafini 2011, Algorithms 1 to 3). */
export class Leading implements ZabRole {
  readonly #zab: ZabContext;
  readonly #followers = new Map<NodeId, Follower>();
  /** The last epoch that each follower accepted. */
  readonly #epochs = new Map<NodeId, number>();
  /** The last zxid of each follower that is waiting for a majority to accept the epoch. */
  readonly #waiting = new Map<NodeId, number>();
  #epoch: number | null = null;
  #isInEpoch = false;
  #isActive = false;
  #counter = 0;
  #committed = 0;

  constructor(zab: ZabContext) {
    const { env, history } = zab;
    this.#zab = zab;
    this.#epochs.set(env.self, history.acceptedEpoch);
    this.#discover();
  }

  /** The epoch in which this node is the established leader, or null if it is not established yet. */
  get activeEpoch(): number | null {
    return this.#isActive ? this.#epoch : null;
  }

  get isReady(): boolean {
    return this.#isActive;
  }

  onMessage(from: NodeId, message: ZabMessage): void {
    if (message.type === "follower-info") this.#onInfo(from, message.epoch);
    else if (message.type === "epoch-accepted") this.#onEpochAccepted(from, message);
    else if (message.type === "acknowledged") this.#onAcknowledged(from, message.zxid);
    else if (message.type === "request") this.propose(message.command);
    else if (message.type === "sessions") this.#zab.onSessions(message.alive);
  }

  onClosed(node: NodeId): void {
    this.#followers.delete(node);
    this.#epochs.delete(node);
    this.#waiting.delete(node);
    const isLost = this.#isInEpoch && !this.#isMajority(({ hasAccepted }) => hasAccepted);
    if (isLost && !this.#zab.setup.bugs.has("sync-without-quorum")) this.#zab.look();
  }

  propose(command: Command): void {
    if (!this.#isActive) return;
    const proposal = { zxid: firstZxidOf(this.#epoch ?? 0) + this.#counter++, command };
    this.#append(proposal);
    for (const [node, { isInStep }] of this.#followers)
      if (isInStep) this.#zab.send(node, { type: "proposal", ...proposal });
  }

  #append(proposal: Proposal): void {
    const { env, history } = this.#zab;
    history.append(proposal);
    this.#whenDurable(() => this.#onAcknowledged(env.self, proposal.zxid));
  }

  #onInfo(from: NodeId, epoch: number): void {
    this.#epochs.set(from, epoch);
    this.#followers.set(from, { hasAccepted: false, isInStep: false, acknowledged: null });
    if (this.#epoch === null) this.#discover();
    else this.#zab.send(from, { type: "new-epoch", epoch: this.#epoch });
  }

  /** Phase 1, discovery: picks an epoch above those that a majority accepted, and so above any earlier leader's. */
  #discover(): void {
    const { env, history, majority } = this.#zab;
    if (this.#epochs.size < majority) return;
    const epoch = Math.max(...this.#epochs.values()) + 1;
    this.#epoch = epoch;
    env.note("new-epoch", { epoch });
    history.acceptEpoch(epoch);
    const self: Follower = { hasAccepted: false, isInStep: false, acknowledged: null };
    this.#whenDurable(() => {
      self.hasAccepted = true;
      this.#followers.set(env.self, self);
      this.#synchronize();
    });
    for (const node of this.#epochs.keys())
      if (node !== env.self) this.#zab.send(node, { type: "new-epoch", epoch });
  }

  #onEpochAccepted(
    from: NodeId,
    { epoch, isNew, zxid }: ZabMessage & { readonly type: "epoch-accepted" },
  ): void {
    const { history, setup } = this.#zab;
    const follower = this.#followers.get(from);
    if (follower === undefined) return;
    const isAhead =
      epoch > history.currentEpoch || (epoch === history.currentEpoch && zxid > history.lastZxid);
    if (isAhead && !this.#isInEpoch && !setup.bugs.has("elect-stale-leader")) {
      this.#zab.look();
      return;
    }
    follower.hasAccepted = isNew || this.#isInEpoch;
    if (this.#isInEpoch) this.#syncFollower(from, follower, zxid);
    else {
      this.#waiting.set(from, zxid);
      this.#synchronize();
    }
  }

  /** Phase 2, synchronization: a majority has accepted this epoch, so followers now get the leader's history. */
  #synchronize(): void {
    const { env, history } = this.#zab;
    if (this.#isInEpoch || !this.#isMajority(({ hasAccepted }) => hasAccepted)) return;
    this.#isInEpoch = true;
    history.enterEpoch(this.#epoch ?? 0);
    const last = history.lastZxid;
    this.#whenDurable(() => this.#onAcknowledged(env.self, last));
    for (const [node, zxid] of this.#waiting) {
      const follower = this.#followers.get(node);
      if (follower !== undefined) this.#syncFollower(node, follower, zxid);
    }
  }

  #syncFollower(node: NodeId, follower: Follower, theirLast: number): void {
    const { history, setup } = this.#zab;
    const missing = history.missingTo(theirLast);
    follower.isInStep = true;
    this.#zab.send(node, {
      type: "new-leader",
      epoch: this.#epoch ?? 0,
      ...missing,
      after: setup.bugs.has("never-truncates") ? Math.max(missing.after, theirLast) : missing.after,
    });
    if (this.#isActive) this.#zab.send(node, { type: "commit", zxid: this.#committed });
  }

  /** Phase 3, broadcast, starts when a majority has the leader's entire history. */
  #onAcknowledged(from: NodeId, zxid: number): void {
    const follower = this.#followers.get(from);
    if (follower === undefined) return;
    follower.acknowledged = Math.max(zxid, follower.acknowledged ?? 0);
    const all = [...this.#followers.values()].flatMap(({ acknowledged }) => acknowledged ?? []);
    const held = all.sort((a, b) => b - a)[this.#zab.majority - 1];
    if (held === undefined || (this.#isActive && held <= this.#committed)) return;
    this.#isActive = true;
    this.#committed = held;
    for (const [node, { isInStep }] of this.#followers)
      if (isInStep) this.#zab.send(node, { type: "commit", zxid: held });
    this.#zab.deliver(held);
  }

  #whenDurable(run: () => void): void {
    this.#zab.history.whenDurable(() => {
      if (this.#zab.part === this) run();
    });
  }

  #isMajority(holds: (follower: Follower) => boolean): boolean {
    return [...this.#followers.values()].filter(holds).length >= this.#zab.majority;
  }
}
