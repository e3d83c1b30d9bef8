import { assert } from "../../../harness/core/assert.ts";
import type { NodeId } from "../../../harness/core/ids.ts";
import { type Configuration, reachedByQuorum } from "./configuration.ts";
import type { Transfer } from "./snapshot.ts";

/** What a leader knows of one follower. */
export interface Progress {
  /** The next entry to send. */
  nextIndex: number;
  /** The follower's log durably matches the leader's up to this index. */
  matchIndex: number;
  /** Whether the leader is searching for the match point. It then sends one message at a time from `nextIndex`. */
  probing: boolean;
  /** The monotonic time of the last response. */
  heardAtMs: number;
  /** The latest heartbeat round that the follower acknowledged. */
  confirmedRound: number;
  /** The snapshot that is being sent instead of compacted entries. */
  transfer: Transfer | null;
}

interface LeadershipOptions {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly firstIndex: number;
  readonly nextIndex: number;
  readonly nowMs: number;
}

/** A leader's volatile state, discarded when it steps down. */
export class Leadership {
  /** The first entry of the term. The commit index is unreliable until it commits (dissertation, section 6.4). */
  readonly firstIndex: number;
  /** Set by a leadership transfer, after which another node can be elected at any time despite the lease. */
  leaseForfeited = false;
  readonly #self: NodeId;
  readonly #peers: readonly NodeId[];
  readonly #progress = new Map<NodeId, Progress>();
  #round = 0;
  /** The monotonic start times of the current and the previous round. Round 0 has no start time. */
  #roundAtMs = Number.NEGATIVE_INFINITY;
  #roundBeforeAtMs = Number.NEGATIVE_INFINITY;
  #learners: readonly NodeId[] = [];
  #targets: readonly NodeId[] = [];
  #targetsFor: Configuration | null = null;

  constructor({ self, peers, firstIndex, nextIndex, nowMs }: LeadershipOptions) {
    this.#self = self;
    this.#peers = peers;
    this.firstIndex = firstIndex;
    for (const peer of peers) this.#progress.set(peer, startOf(nextIndex, nowMs));
  }

  of(peer: NodeId): Progress {
    const progress = this.#progress.get(peer);
    assert(progress !== undefined, () => `${peer} is not a peer`);
    return progress;
  }

  /** The latest heartbeat round that was started. */
  get round(): number {
    return this.#round;
  }

  /** Call this only after a majority has acknowledged the previous round. */
  beginRound(nowMs: number): void {
    this.#round++;
    this.#roundBeforeAtMs = this.#roundAtMs;
    this.#roundAtMs = nowMs;
  }

  /** Nodes that receive the log but do not vote (dissertation, section 4.2.1). */
  get learners(): readonly NodeId[] {
    return this.#learners;
  }

  /** Sets the learners and resets their progress, because they may have been absent for a long time. */
  setLearners(learners: readonly NodeId[], nextIndex: number, nowMs: number): void {
    this.#learners = learners;
    this.#targetsFor = null;
    for (const learner of learners) this.#progress.set(learner, startOf(nextIndex, nowMs));
  }

  /** The nodes that receive entries and heartbeats. */
  targets(configuration: Configuration): readonly NodeId[] {
    if (this.#targetsFor !== configuration) {
      const { next, voters } = configuration;
      const members = new Set([...voters, ...(next ?? []), ...this.#learners]);
      this.#targets = this.#peers.filter((peer) => members.has(peer));
      this.#targetsFor = configuration;
    }
    return this.#targets;
  }

  /** The largest index that is durable on a majority. `ownIndex` is the leader's own durable index. */
  majorityMatchIndex(configuration: Configuration, ownIndex: number): number {
    return this.#reached(configuration, ownIndex, "matchIndex");
  }

  /** The latest round that a majority acknowledged, counting the leader for every round. */
  majorityConfirmedRound(configuration: Configuration): number {
    return this.#reached(configuration, this.round, "confirmedRound");
  }

  /** The latest monotonic time since which a majority has responded. */
  majorityHeardAtMs(configuration: Configuration, nowMs: number): number {
    return this.#reached(configuration, nowMs, "heardAtMs");
  }

  /** The monotonic start time of the latest round that a majority acknowledged. The lease counts from there. */
  majorityFollowsSinceMs(configuration: Configuration): number {
    const round = this.majorityConfirmedRound(configuration);
    if (round === this.#round) return this.#roundAtMs;
    // The round can be older still if the configuration has changed since a majority acknowledged one.
    return round === this.#round - 1 ? this.#roundBeforeAtMs : Number.NEGATIVE_INFINITY;
  }

  #reached(
    configuration: Configuration,
    own: number,
    field: "matchIndex" | "confirmedRound" | "heardAtMs",
  ): number {
    return reachedByQuorum(configuration, (node) =>
      node === this.#self ? own : this.of(node)[field],
    );
  }
}

function startOf(nextIndex: number, nowMs: number): Progress {
  return {
    nextIndex,
    matchIndex: 0,
    probing: true,
    heardAtMs: nowMs,
    confirmedRound: 0,
    transfer: null,
  };
}
