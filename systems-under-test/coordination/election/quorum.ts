import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import { readRecords } from "../../kit/read-records.ts";
import { type Algorithm, HEARTBEAT_TIMER, type LeadershipState } from "./leadership.ts";

const FILE = "vote";
/** Each of two clocks with millisecond resolution can be off by up to 1 ms. */
const RESOLUTION_MS = 2;

const recordSchema = z.object({ term: z.number().int(), votedFor: z.string().nullable() });

/**
 * Election by majority, with one vote per node and term (Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm", 2014, section 5.2), and leases (Gray and Cheriton 1989). After a heartbeat, a follower does not
 * vote for a fixed time. The leader's lease is slightly shorter, so it expires before another node can win.
 */
export class Quorum implements Algorithm {
  readonly #leadership: LeadershipState;
  #term: number;
  #votedFor: NodeId | null;
  readonly #votes = new Set<NodeId>();
  #stage: "follower" | "candidate" | "elected" = "follower";
  /** The time of the last heartbeat. Initially the start time, because the node may have had a leader before. */
  #heardAtMs: number;
  /** For each follower, the local send time of the last heartbeat that it acknowledged. */
  readonly #followedAtMs = new Map<NodeId, number>();

  constructor(leadership: LeadershipState, recovered: DiskContents) {
    const [record] = readRecords("election", recovered, FILE, recordSchema);
    this.#leadership = leadership;
    this.#term = record?.term ?? 0;
    this.#votedFor = record?.votedFor ?? null;
    this.#heardAtMs = leadership.env.clock.monotonic();
  }

  /** The latest term that this node knows of. */
  get term(): number {
    return this.#term;
  }

  get isElected(): boolean {
    return this.#stage === "elected";
  }

  readonly handlers: Algorithm["handlers"] = {
    ask: (from, { term }) => this.#onVoteRequest(from, term),
    vote: (from, { term }) => {
      if (term !== this.#term || this.#stage !== "candidate") return;
      this.#votes.add(from);
      this.#countVotes();
    },
    leads: (from, { atMs, term }) => {
      const { env, send } = this.#leadership;
      if (term < this.#term) {
        send(from, { type: "outdated", term: this.#term });
        return;
      }
      this.#adopt(term);
      this.#heardAtMs = env.clock.monotonic();
      this.#leadership.follow(from, term);
      send(from, { type: "follows", term, atMs });
    },
    follows: (from, { atMs, term }) => {
      if (this.#stage !== "elected" || term !== this.#term) return;
      this.#followedAtMs.set(from, Math.max(atMs, this.#followedAtMs.get(from) ?? 0));
      if (!this.#leadership.isHeld && this.#hasLease()) this.#leadership.take(term);
    },
    outdated: (_, { term }) => {
      if (!this.#leadership.setup.bugs.has("ignores-later-term")) this.#adopt(term);
    },
  };

  stand(): void {
    const { env } = this.#leadership;
    this.#adopt(this.#term + 1);
    this.#leadership.vacate();
    this.#stage = "candidate";
    this.#vote(env.self, () => {
      this.#leadership.broadcast({ type: "ask", term: this.#term });
      this.#votes.add(env.self);
      this.#countVotes();
    });
  }

  beat(): void {
    const { env, isHeld, setup } = this.#leadership;
    if (isHeld && !this.#hasLease()) {
      this.#stepDown();
      return;
    }
    this.#leadership.broadcast({ type: "leads", term: this.#term, atMs: env.clock.monotonic() });
    env.setTimer(HEARTBEAT_TIMER, setup.settings.heartbeatMs);
  }

  /** Steps down if the lease has expired. Call this before reporting that this node is the leader. */
  look(): void {
    if (this.#leadership.isHeld && !this.#hasLease()) this.#stepDown();
  }

  #onVoteRequest(from: NodeId, term: number): void {
    const { env, send, setup } = this.#leadership;
    const silentMs = env.clock.monotonic() - this.#heardAtMs;
    const hasLiveLeader =
      silentMs < setup.settings.patienceMs && !setup.bugs.has("vote-despite-leader");
    if (hasLiveLeader || this.#hasLease() || term < this.#term) return;
    this.#adopt(term);
    if (this.#votedFor !== null && this.#votedFor !== from) return;
    this.#leadership.waitForLeader();
    this.#vote(from, () => send(from, { type: "vote", term }));
  }

  /** Calls `then` once the vote is durable, unless a later term has started by then. */
  #vote(candidate: NodeId, then: () => void): void {
    const { disk } = this.#leadership.env;
    const term = this.#term;
    this.#votedFor = candidate;
    const record = { term, votedFor: candidate };
    if (!this.#leadership.setup.bugs.has("vote-not-persisted")) disk.overwrite(FILE, [record]);
    disk.sync(() => {
      if (term === this.#term) then();
    });
  }

  #countVotes(): void {
    const { env, setup } = this.#leadership;
    const voters = env.peers.length + 1;
    const needed = Math.floor(voters / 2) + (setup.bugs.has("quorum-of-half") ? 0 : 1);
    if (this.#votes.size < needed) return;
    this.#stage = "elected";
    this.#followedAtMs.clear();
    this.beat();
  }

  /** Whether a majority, including this node, is still bound not to vote for another candidate. */
  #hasLease(): boolean {
    const { env, setup } = this.#leadership;
    if (this.#stage !== "elected") return false;
    if (setup.bugs.has("leads-without-majority") && this.#leadership.isHeld) return true;
    const times = [...this.#followedAtMs.values()].sort((a, b) => b - a);
    const sinceMs = times[Math.ceil(env.peers.length / 2) - 1] ?? Number.NEGATIVE_INFINITY;
    const lastsMs = setup.settings.patienceMs * (setup.bugs.has("lease-too-long") ? 2 : 1);
    return env.clock.monotonic() - sinceMs < lastsMs - RESOLUTION_MS;
  }

  #adopt(term: number): void {
    if (term <= this.#term) return;
    if (this.#stage === "elected") this.#stepDown();
    this.#stage = "follower";
    this.#term = term;
    this.#votedFor = null;
    this.#votes.clear();
  }

  #stepDown(): void {
    this.#stage = "follower";
    this.#leadership.vacate();
  }
}
