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
import { parseTransaction } from "../../kit/building-blocks/transaction-operations.ts";
import { Peers } from "../../kit/peers.ts";
import type { Setup } from "../../kit/program-system.ts";
import { RecentRequests, requestName } from "../../kit/recent-requests.ts";
import { isCoordinator } from "./branch.ts";
import type { TwoPhaseBug } from "./bugs.ts";
import { Coordinator } from "./coordinator.ts";
import { Decisions } from "./decisions.ts";
import { WriteAheadLog } from "./log.ts";
import { type PeerMessage, type PeerMessageOf, peerMessageSchema } from "./messages.ts";
import { Participant } from "./participant.ts";
import type { TwoPhaseSettings } from "./settings.ts";
import { Shard } from "./shard.ts";
import type { Milestone, Shared } from "./shared.ts";
import { CooperativeTermination } from "./termination/cooperative.ts";
import type { Termination } from "./termination/termination.ts";
import { ThreePhaseTermination } from "./termination/three-phase.ts";

const RETRY_TIMER: TimerName = "retry";

/** One node: it stores a shard of the keys and coordinates its clients' transactions. */
export class TwoPhaseNode implements NodeProgram {
  readonly shard: Shard;
  /** Receives transaction events, for invariants. */
  watcher: ((milestone: Milestone) => void) | null = null;
  readonly #shared: Shared;
  readonly #participant: Participant;
  readonly #termination: Termination;
  readonly #decisions: Decisions;
  readonly #coordinator: Coordinator;
  readonly #peers: Peers<PeerMessage>;
  readonly #requests = new RecentRequests();

  constructor(env: Env, { bugs, settings }: Setup<TwoPhaseSettings, TwoPhaseBug>) {
    this.#shared = {
      env,
      settings,
      bugs,
      log: new WriteAheadLog(env, settings.checkpointEvery, () => [
        ...this.shard.snapshot(),
        ...this.#decisions.snapshot(),
      ]),
      send: (to, message) => this.#peers.send(to, message),
      mark: (milestone) => this.watcher?.(milestone),
    };
    this.shard = new Shard(this.#shared);
    this.#participant = new Participant(this.#shared, this.shard);
    this.#termination =
      settings.protocol === "three-phase"
        ? new ThreePhaseTermination(this.#shared, this.shard)
        : new CooperativeTermination(this.#shared, this.shard);
    this.#decisions = new Decisions(this.#shared);
    this.#coordinator = new Coordinator(this.#shared, this.#decisions);
    this.#peers = new Peers(env, peerMessageSchema, {
      work: (from, message) => this.#participant.onWork(from, message),
      worked: (from, message) => this.#coordinator.onWorked(from, message),
      refused: (_, message) => this.#coordinator.onRefused(message),
      prepare: (from, message) => this.#participant.onPrepare(from, message),
      vote: (from, message) => this.#coordinator.onVote(from, message),
      "pre-commit": (from, message) => this.#participant.onPreCommit(from, message),
      "pre-committed": (from, message) => this.#coordinator.onPreCommitted(from, message),
      decision: (from, message) => this.#onDecision(from, message),
      acknowledged: (from, message) => this.#decisions.onAcknowledged(from, message),
      inquire: (from, message) => this.#onInquire(from, message),
      state: (from, message) => this.#termination.onState(from, message),
    });
  }

  onStart(recovered: DiskContents): void {
    const { env, log, settings } = this.#shared;
    const records = log.recover(recovered);
    this.shard.recover(records);
    this.#decisions.recover(records);
    log.countStart(recovered, (boot) => {
      this.shard.start(boot);
      this.#coordinator.start(boot);
    });
    env.setTimer(RETRY_TIMER, settings.retryMs);
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
  }

  onRequest(request: Request): void {
    if (this.#requests.isRepeated(requestName(request))) return;
    const parsed = parseTransaction(request.body);
    if ("refused" in parsed) this.#shared.env.reply(request, parsed.refused);
    else this.#coordinator.begin(request, parsed.operations);
  }

  onTimer(): void {
    const { env, settings } = this.#shared;
    this.#coordinator.onTimer();
    this.#termination.onTimer();
    env.setTimer(RETRY_TIMER, settings.retryMs);
  }

  inspect(): NodeView {
    return {
      role: "node",
      leader: false,
      coordinating: this.#coordinator.openCount,
      unacknowledged: this.#decisions.unacknowledgedCount,
      locks: this.shard.lockCount,
      inDoubt: this.shard.inDoubt.map((each) => ({ ...each })),
    };
  }

  /** Participants that decide also notify the coordinator, even if it is not a participant itself. */
  #onDecision(from: NodeId, message: PeerMessageOf<"decision">): void {
    this.#decisions.onDecision(message);
    const { id } = message;
    const isForeign = !isCoordinator(this.#shared.env.self, id);
    if (isForeign || from === this.#shared.env.self || this.shard.branch(id))
      this.#participant.onDecision(from, message);
  }

  /** The coordinator role answers for its own transactions. In three-phase commit, the participant role does too. */
  #onInquire(from: NodeId, message: PeerMessageOf<"inquire">): void {
    const { env, settings } = this.#shared;
    const { id } = message;
    const isOwn = isCoordinator(env.self, id);
    if (isOwn) this.#coordinator.onInquire(from, message);
    const isAlsoAsked = settings.protocol === "three-phase" && this.shard.branch(id) !== undefined;
    if (!isOwn || isAlsoAsked) this.#termination.onInquire(from, message);
  }
}
