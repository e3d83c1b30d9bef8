import type { NodeId } from "../../../harness/core/ids.ts";
import { hasQuorum, isVoter } from "./configuration.ts";
import type { PeerMessageOf } from "./messages.ts";
import { configurationOf, type Raft } from "./state.ts";

export const ELECTION_TIMER = "election";

/**
 * Leader election (Raft paper, sections 5.2 and 5.4.1). Pre-vote (dissertation, section 9.6) and leader stickiness
 * (section 4.2.3) keep a node that returns from a partition, or was removed, from deposing a healthy leader.
 *
 * Nodes outside the configuration vote when asked, but do not become candidates (section 4.2.2).
 */
export class Election {
  readonly #raft: Raft;
  readonly #onElected: () => void;
  readonly #granted = new Set<NodeId>();
  #voteCount = 0;
  #heardFromLeaderAtMs = Number.NEGATIVE_INFINITY;

  constructor(raft: Raft, onElected: () => void) {
    this.#raft = raft;
    this.#onElected = onElected;
  }

  /**
   * Starts the election timer. With lease reads, the node first refuses votes for one timeout, because it may have
   * granted a lease before a crash.
   */
  start(): void {
    const { env, settings } = this.#raft;
    if (settings.leaseReads) this.#heardFromLeaderAtMs = env.clock.monotonic();
    this.restartTimer();
  }

  restartTimer(): void {
    const { env, settings } = this.#raft;
    const shortestMs = settings.electionTimeoutMs;
    env.setTimer(ELECTION_TIMER, env.random.between(shortestMs, 2 * shortestMs));
  }

  /** Called for each message from the current term's leader. */
  onLeaderSeen(): void {
    this.#heardFromLeaderAtMs = this.#raft.env.clock.monotonic();
    this.restartTimer();
  }

  /** Whether this node is the leader or has heard from one within the minimum election timeout. */
  leaderIsAlive(): boolean {
    const { env, settings, state } = this.#raft;
    if (state.role === "leader") return true;
    return env.clock.monotonic() - this.#heardFromLeaderAtMs < settings.electionTimeoutMs;
  }

  /** On an election timeout, starts a pre-vote, which does not disrupt the current leader. */
  onTimeout(): void {
    const { env, state } = this.#raft;
    this.restartTimer();
    state.leader = null;
    if (!this.#canCampaign()) {
      state.role = "follower";
      return;
    }
    state.role = "pre-candidate";
    env.note("pre-candidate", { term: state.term });
    this.#requestVotes("pre_vote", state.term + 1, false);
  }

  /** The leader is transferring leadership to this node. */
  onTimeoutNow(): void {
    if (this.#raft.state.role === "follower" && this.#canCampaign()) this.#campaign(true);
  }

  onPreVote(from: NodeId, message: PeerMessageOf<"pre_vote">): void {
    const { env, state } = this.#raft;
    const granted = message.term > state.term && !this.leaderIsAlive() && this.#isUpToDate(message);
    const { term } = state;
    env.send(from, { type: "pre_vote_reply", term, proposedTerm: message.term, granted });
  }

  onPreVoteReply(from: NodeId, message: PeerMessageOf<"pre_vote_reply">): void {
    const { state } = this.#raft;
    if (state.role !== "pre-candidate" || !message.granted) return;
    if (message.proposedTerm === state.term + 1) this.#count(from);
  }

  /** `message.term` must be this node's current term. */
  onRequestVote(from: NodeId, message: PeerMessageOf<"request_vote">): void {
    const { bugs, env, state, storage } = this.#raft;
    const { term } = state;
    const free = state.votedFor === null || state.votedFor === from;
    if (!free || !this.#isUpToDate(message)) {
      env.send(from, { type: "request_vote_reply", term, granted: false });
      return;
    }
    if (state.votedFor === null) {
      state.votedFor = from;
      storage.saveHardState(state);
    }
    this.restartTimer();
    const grant = (): void => {
      if (state.term === term) env.send(from, { type: "request_vote_reply", term, granted: true });
    };
    if (bugs.has("vote-before-sync")) grant();
    storage.whenDurable(bugs.has("vote-before-sync") ? () => {} : grant);
  }

  onRequestVoteReply(from: NodeId, message: PeerMessageOf<"request_vote_reply">): void {
    if (this.#raft.state.role === "candidate" && message.granted) this.#count(from);
  }

  /**
   * Voters can become candidates. So can a node whose removal is not known to be committed, because its log may be
   * ahead of all voters' logs, and then no other node could win (dissertation, section 4.2.2).
   */
  #canCampaign(): boolean {
    const { env, log, state } = this.#raft;
    if (isVoter(configurationOf(this.#raft), env.self)) return true;
    return isVoter(log.configurationAt(state.commitIndex), env.self);
  }

  #isUpToDate({ lastIndex, lastTerm }: { lastIndex: number; lastTerm: number }): boolean {
    const { bugs, log } = this.#raft;
    return bugs.has("vote-without-log-check") || log.admits(lastIndex, lastTerm);
  }

  /** @param transfer whether the leader requested this election. */
  #campaign(transfer: boolean): void {
    const { env, state, storage } = this.#raft;
    state.role = "candidate";
    state.term++;
    state.votedFor = env.self;
    state.leader = null;
    const { term } = state;
    env.note("candidate", { term });
    storage.saveHardState(state);
    this.restartTimer();
    storage.whenDurable(() => {
      if (state.role !== "candidate" || state.term !== term) return;
      this.#requestVotes("request_vote", term, transfer);
    });
  }

  /** Starts a pre-vote or a vote: requests votes from all other voters and counts this node's own. */
  #requestVotes(type: "pre_vote" | "request_vote", term: number, transfer: boolean): void {
    const { env, log } = this.#raft;
    const configuration = configurationOf(this.#raft);
    const question = { type, term, lastIndex: log.lastIndex, lastTerm: log.lastTerm };
    this.#granted.clear();
    this.#voteCount = 0;
    for (const peer of env.peers) {
      if (!isVoter(configuration, peer)) continue;
      env.send(peer, transfer ? { ...question, transfer } : question);
    }
    this.#count(env.self);
  }

  #count(voter: NodeId): void {
    this.#granted.add(voter);
    this.#voteCount++;
    if (!this.#isWon()) return;
    if (this.#raft.state.role === "pre-candidate") this.#campaign(false);
    else this.#onElected();
  }

  #isWon(): boolean {
    const configuration = configurationOf(this.#raft);
    if (this.#raft.bugs.has("count-votes-twice")) {
      return this.#voteCount * 2 > configuration.voters.length;
    }
    return hasQuorum(configuration, (node) => this.#granted.has(node));
  }
}
