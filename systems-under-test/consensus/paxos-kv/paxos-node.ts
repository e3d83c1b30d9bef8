import type { NodeId } from "../../../harness/core/ids.ts";
import type { Body } from "../../../harness/node/message.ts";
import type {
  DiskContents,
  Env,
  NodeProgram,
  NodeView,
  Request,
  TimerName,
} from "../../../harness/node/program.ts";
import type { StoreCommand } from "../../kit/building-blocks/key-value/command.ts";
import { commandOf } from "../../kit/building-blocks/key-value/requests.ts";
import { DurableWrites, LAZY_SYNC_TIMER } from "../../kit/durable-writes.ts";
import { Peers } from "../../kit/peers.ts";
import type { Setup } from "../../kit/program-system.ts";
import { Acceptor } from "./acceptor.ts";
import type { PaxosBug } from "./bugs.ts";
import { ChosenLog } from "./chosen-log.ts";
import { Coordinator } from "./coordinator.ts";
import {
  type Command,
  type PeerMessage,
  type PeerMessageOf,
  peerMessageSchema,
  type Vote,
} from "./messages.ts";
import { fastOf, type Quorums, quorumsOf, type Round } from "./rounds.ts";
import type { PaxosSettings } from "./settings.ts";
import type { Shared } from "./shared.ts";

const ELECTION_TIMER = "election";
const HEARTBEAT_TIMER = "heartbeat";
/** The maximum number of commands in one catch-up message. */
const MAX_CATCH_UP = 256;
/** The maximum multiplier of the election timeout while proposers compete. */
const MAX_BACKOFF = 3;
/** How much each heartbeat reduces that multiplier. */
const BACKOFF_DECAY = 0.05;

/** One node of a replicated key-value store: proposer, acceptor and learner in one (Lamport, "Paxos Made Simple", 2001). */
export class PaxosNode implements NodeProgram {
  readonly acceptor: Acceptor;
  readonly log: ChosenLog;
  readonly coordinator: Coordinator;
  /** Exposed for invariants: the correct quorum sizes regardless of planted bugs, and a hook for sent votes. */
  readonly quorums: Quorums;
  onVoted: (vote: Vote) => void = () => {};
  readonly #shared: Shared;
  readonly #peers: Peers<PeerMessage>;
  #leader: NodeId | null = null;
  /** The latest round that this node has seen. */
  #seen: Round = 0;
  /** Grows with each recent round. Without backoff, slow messages make proposers duel forever (section 2.4). */
  #backoff = 0;

  constructor(env: Env, { bugs, settings }: Setup<PaxosSettings, PaxosBug>) {
    const nodes = [env.self, ...env.peers].sort();
    this.#peers = new Peers(env, peerMessageSchema, {
      prepare: (from, message) => {
        if (!this.#promise(from, message.round)) return;
        this.#backoff = Math.min(MAX_BACKOFF, this.#backoff + 1);
        this.#restartElection();
        this.acceptor.onPrepare(from, message);
      },
      promise: (from, message) => this.#onPromise(from, message),
      accept: (from, message) => {
        if (this.#promise(from, message.round)) this.acceptor.onAccept(from, message);
      },
      vote: (from, message) => this.coordinator.onVote(from, message),
      refused: (_, message) => this.#onRefused(message),
      heartbeat: (from, message) => this.#onHeartbeat(from, message),
      learn: (from, message) => this.#onLearn(from, message),
      chosen: (_, { chosen, first }) => this.log.learn(first, chosen),
    });
    this.log = new ChosenLog(env, bugs, (command, reply) => this.#reply(command, reply));
    this.quorums = quorumsOf(nodes.length, settings);
    this.#shared = {
      env,
      settings,
      bugs,
      nodes,
      quorums: quorumsOf(nodes.length, settings, bugs),
      writes: new DurableWrites(env, bugs.has("vote-before-sync")),
      log: this.log,
      onVoted: (vote) => this.onVoted(vote),
      send: this.#peers.send,
    };
    this.acceptor = new Acceptor(this.#shared);
    this.coordinator = new Coordinator(this.#shared, this.acceptor);
  }

  onStart(recovered: DiskContents): void {
    this.log.recover(recovered);
    this.acceptor.recover(recovered);
    this.#seen = this.acceptor.promised;
    this.#restartElection();
    this.onTimer(HEARTBEAT_TIMER);
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onRequest(request: Request): void {
    const { bugs, env } = this.#shared;
    const command = commandOf(request, "paxos-kv");
    if ("refused" in command) env.reply(request, command.refused);
    else if (command.op === "read" && this.coordinator.isLeading && bugs.has("local-read"))
      env.reply(request, this.log.store.read(command.key));
    else if (!this.#submit(command)) env.reply(request, this.#notLeading());
  }

  onTimer(name: TimerName): void {
    const { env, settings, writes } = this.#shared;
    if (name === LAZY_SYNC_TIMER) writes.onLazySyncTimer();
    else if (name === ELECTION_TIMER) this.#onElectionTimeout();
    else if (this.coordinator.isLeading) this.coordinator.onHeartbeat();
    if (name === HEARTBEAT_TIMER) env.setTimer(HEARTBEAT_TIMER, settings.heartbeatMs);
  }

  inspect(): NodeView {
    const { acceptor, coordinator, log } = this;
    return {
      role: coordinator.role === "none" ? "follower" : coordinator.role,
      leader: coordinator.isLeading,
      leaderHint: this.#leader,
      promised: acceptor.promised,
      chosen: log.next - 1,
    };
  }

  /** Returns false if this copy of the request is rejected and will never take effect. */
  #submit(command: StoreCommand): boolean {
    const { settings } = this.#shared;
    if (settings.fast)
      return this.#leader !== null && this.acceptor.onRequest(this.#leader, command);
    if (this.coordinator.isLeading) this.coordinator.propose(command);
    return this.coordinator.isLeading;
  }

  /** The leader replies to each chosen command, whichever node the client contacted. */
  #reply(command: Command, reply: Body): void {
    if (command.op === "noop" || !this.coordinator.isLeading) return;
    const { client, id, op } = command;
    this.#shared.env.reply({ client, id, body: { type: op } }, reply);
  }

  #notLeading(): Body {
    const leader = this.#leader;
    const text = `the leader is ${leader ?? "unknown"}`;
    return { type: "error", code: 11, text, ...(leader !== null && { leader }) };
  }

  /** Promises `round`, or sends a refusal and returns false if a later round was already promised. */
  #promise(from: NodeId, round: Round): boolean {
    const { bugs, send } = this.#shared;
    this.#seen = Math.max(this.#seen, round);
    if (this.coordinator.isSupersededBy(round)) this.coordinator.stepDown();
    if (fastOf(round) > this.acceptor.promised) this.#leader = null;
    if (this.acceptor.promise(round) || bugs.has("vote-against-promise")) return true;
    const { promised } = this.acceptor;
    send(from, { type: "refused", round: promised, isLed: this.#leader !== null });
    return false;
  }

  /** A new leader gets a full timeout to hear from its followers, not just the remainder of the election's. */
  #onPromise(from: NodeId, promise: PeerMessageOf<"promise">): void {
    if (this.coordinator.isLeading) return;
    this.coordinator.onPromise(from, promise);
    if (this.coordinator.isLeading) this.#restartElection();
  }

  /** A leader superseded by a round that has no leader starts a new round instead of stepping down. */
  #onRefused({ isLed, round }: PeerMessageOf<"refused">): void {
    this.#seen = Math.max(this.#seen, round);
    if (!this.coordinator.isSupersededBy(round)) return;
    if (this.coordinator.isLeading && !isLed) this.coordinator.prepare(this.#seen);
    else this.coordinator.stepDown();
  }

  #onHeartbeat(from: NodeId, { open, round }: PeerMessageOf<"heartbeat">): void {
    const { env, send } = this.#shared;
    if (!this.#promise(from, round)) return;
    this.#leader = from;
    this.#backoff = Math.max(0, this.#backoff - BACKOFF_DECAY);
    this.acceptor.open(open);
    if (from !== env.self) this.#restartElection();
    send(from, { type: "learn", round, first: this.log.next });
  }

  #onLearn(from: NodeId, { first }: PeerMessageOf<"learn">): void {
    this.coordinator.onResponse(from);
    const chosen = this.log.from(first, MAX_CATCH_UP);
    if (chosen.length > 0) this.#shared.send(from, { type: "chosen", first, chosen });
  }

  /** A leader without a responding quorum steps down. Any other node starts a new round. */
  #onElectionTimeout(): void {
    this.#restartElection();
    if (this.coordinator.isLeading && this.coordinator.isFollowed()) return;
    this.#leader = null;
    if (this.coordinator.isLeading) this.coordinator.stepDown();
    else this.coordinator.prepare(this.#seen);
  }

  #restartElection(): void {
    const { env, settings } = this.#shared;
    const shortestMs = Math.round(settings.electionTimeoutMs * Math.max(1, this.#backoff));
    env.setTimer(ELECTION_TIMER, env.random.between(shortestMs, 2 * shortestMs));
  }
}
