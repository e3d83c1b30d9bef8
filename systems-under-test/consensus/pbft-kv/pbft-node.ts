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
import type { PbftBug } from "./bugs.ts";
import { type Executed, Execution } from "./execution.ts";
import { type PeerMessage, type Prepared, peerMessageSchema } from "./messages.ts";
import { Ordering } from "./ordering.ts";
import type { PbftSettings } from "./settings.ts";
import { primaryOf, type Shared, sizesOf } from "./shared.ts";
import { digestOf } from "./signatures.ts";
import { ViewChanges } from "./view-changes.ts";

const REQUEST_TIMER = "patience";
const STATUS_TIMER = "status";
/** The interval of status messages and resends. A `request-timeout-ms` below half of it would end every view. */
const STATUS_MS = 100;

/** A client request that has not been executed yet. */
interface Pending {
  readonly command: StoreCommand;
  isProposed: boolean;
  /** The number of timeouts while this request was pending. */
  suspected: number;
}

const MAX_DOUBLINGS = 2;
/** The number of executed batches after which one doubling of the timeout is undone. */
const BATCHES_PER_DOUBLING = 32;
/** A request is dropped after this many timeouts, because its client has given up by then. */
const MAX_TIMEOUTS = 3;

/**
 * One node of a Byzantine fault-tolerant key-value store (Castro and Liskov, "Practical Byzantine Fault Tolerance",
 * 1999). Clients send each request to all nodes and wait for f + 1 matching replies.
 */
export class PbftNode implements NodeProgram {
  readonly execution: Execution;
  readonly #shared: Shared;
  readonly #ordering: Ordering;
  readonly #views: ViewChanges;
  readonly #peers: Peers<PeerMessage>;
  /** Each client's latest pending request. */
  readonly #pending = new Map<string, Pending>();
  /** Each client's highest request ID. */
  readonly #latestIds = new Map<string, number>();
  #isTimerRunning = false;
  /** How often the timeout has been doubled. It shrinks slowly, or else views would keep timing out. */
  #doublings = 0;

  constructor(env: Env, { bugs, settings }: Setup<PbftSettings, PbftBug>) {
    const nodes = [env.self, ...env.peers].sort();
    this.#peers = new Peers(env, peerMessageSchema, {
      pre_prepare: (from, message) => this.#ordering.onPrePrepare(from, message),
      prepare: (from, message) => this.#ordering.onPrepare(from, message),
      commit: (from, message) => this.#ordering.onCommit(from, message),
      checkpoint: (from, message) => this.execution.onCheckpoint(from, message),
      suspect: (from, message) => this.#views.onSuspect(from, message),
      view_change: (from, message) => this.#views.onViewChange(from, message),
      new_view: (_, message) => this.#views.onNewView(message),
      status: (from, message) => {
        this.#views.sendCatchUp(from, message.view);
        this.execution.sendCatchUp(from, message);
        this.#ordering.sendCatchUp(from, message.next);
      },
      executed: (from, message) => this.execution.onExecuted(from, message),
      state: (_, message) => this.execution.onState(message),
    });
    const { send } = this.#peers;
    this.#shared = {
      env,
      settings,
      bugs,
      nodes,
      sizes: sizesOf(nodes.length, settings, bugs),
      writes: new DurableWrites(env, bugs.has("vote-before-sync")),
      at: { view: 0, isActive: true, settled: 0 },
      send,
      sendAll: (message) => {
        for (const node of nodes) send(node, message);
      },
    };
    this.execution = new Execution(
      this.#shared,
      (batch) => this.#onExecuted(batch),
      (seq) => this.#ordering.forget(seq),
    );
    this.#ordering = new Ordering(this.#shared, this.execution, (batch) =>
      batch.every((command) => this.#isRequested(command)),
    );
    this.#views = new ViewChanges(this.#shared, this.#ordering, this.execution, () =>
      this.#onView(),
    );
  }

  /** The latest prepared certificate. */
  get prepared(): Prepared | null {
    return this.#ordering.lastPrepared;
  }

  onStart(recovered: DiskContents): void {
    this.execution.recover(recovered);
    this.#ordering.recover(recovered);
    this.#views.recover(recovered);
    this.onTimer(STATUS_TIMER);
  }

  onMessage(from: NodeId, body: Body): void {
    this.#peers.receive(from, body);
    this.#propose();
    this.#updateTimer();
  }

  onRequest(request: Request): void {
    const command = commandOf(request, "pbft-kv");
    if ("refused" in command) {
      this.#shared.env.reply(request, command.refused);
      return;
    }
    // Ignore a delayed duplicate. It would replace the client's current request, which could then not be verified.
    if (command.id < (this.#latestIds.get(command.client) ?? 0)) return;
    this.#latestIds.set(command.client, command.id);
    const { store } = this.execution;
    const isAtOnce = command.op === "read" && this.#shared.bugs.has("unordered-reads");
    const known = isAtOnce ? store.read(command.key) : store.replyTo(command);
    if (known !== null) {
      this.#shared.env.reply(request, known);
      return;
    }
    this.#pending.set(request.client, { command, isProposed: false, suspected: 0 });
    this.#ordering.onClientRequest();
    this.#propose();
    this.#updateTimer();
  }

  onTimer(name: TimerName): void {
    const { at, env, sendAll, writes } = this.#shared;
    if (name === LAZY_SYNC_TIMER) writes.onLazySyncTimer();
    if (name === REQUEST_TIMER) this.#onRequestTimeout();
    if (name !== STATUS_TIMER) return;
    const { executed, stable } = this.execution;
    // Report the last view known to have started, so that other nodes forward any newer `new_view`.
    const view = at.isActive ? at.view : at.view - 1;
    sendAll({ type: "status", view, next: executed + 1, stable: stable.seq });
    this.#ordering.resend();
    this.execution.resend();
    this.#views.resend();
    this.#propose();
    env.setTimer(STATUS_TIMER, STATUS_MS);
  }

  inspect(): NodeView {
    const { at, env, nodes } = this.#shared;
    const isPrimary = primaryOf(at.view, nodes) === env.self;
    return {
      role: isPrimary ? "primary" : "backup",
      leader: isPrimary && at.isActive,
      term: at.view,
      isActive: at.isActive,
      executed: this.execution.executed,
      stable: this.execution.stable.seq,
    };
  }

  #isRequested(command: StoreCommand): boolean {
    // A command that was already executed was requested too, although it is no longer pending.
    if (this.execution.store.replyTo(command) !== null) return true;
    const requested = this.#pending.get(command.client)?.command;
    return requested !== undefined && digestOf(requested) === digestOf(command);
  }

  /** The primary proposes all pending requests as one batch, each at most once per view. */
  #propose(): void {
    const { at, env, nodes } = this.#shared;
    if (!at.isActive || primaryOf(at.view, nodes) !== env.self) return;
    const waiting = [...this.#pending.values()].filter(({ isProposed }) => !isProposed);
    if (waiting.length === 0 || !this.#ordering.propose(waiting.map(({ command }) => command)))
      return;
    for (const pending of waiting) pending.isProposed = true;
  }

  /** Every node replies, and the client counts the matching replies. */
  #onExecuted(batch: readonly Executed[]): void {
    this.#resetTimer();
    if (this.execution.executed % BATCHES_PER_DOUBLING === 0)
      this.#doublings = Math.max(0, this.#doublings - 1);
    for (const { command, reply } of batch) {
      const { client, id, op } = command;
      const pending = this.#pending.get(client)?.command;
      if (pending && digestOf(pending) === digestOf(command)) this.#pending.delete(client);
      if (reply) this.#shared.env.reply({ client, id, body: { type: op } }, reply);
    }
  }

  #onView(): void {
    for (const pending of this.#pending.values()) pending.isProposed = false;
    this.#resetTimer();
    this.#propose();
    this.#updateTimer();
  }

  /** The request timer runs while work is pending, and restarts whenever a batch is executed. */
  #updateTimer(): void {
    const { at, env, settings } = this.#shared;
    const isWaiting = this.#pending.size > 0 || this.#ordering.isWaiting || !at.isActive;
    if (isWaiting === this.#isTimerRunning) return;
    this.#isTimerRunning = isWaiting;
    if (isWaiting) env.setTimer(REQUEST_TIMER, settings.requestTimeoutMs * 2 ** this.#doublings);
    else env.clearTimer(REQUEST_TIMER);
  }

  #resetTimer(): void {
    this.#shared.env.clearTimer(REQUEST_TIMER);
    this.#isTimerRunning = false;
  }

  #onRequestTimeout(): void {
    const { at, sendAll } = this.#shared;
    this.#doublings = Math.min(this.#doublings + 1, MAX_DOUBLINGS);
    this.#isTimerRunning = false;
    for (const [client, pending] of this.#pending)
      if (++pending.suspected >= MAX_TIMEOUTS) this.#pending.delete(client);
    sendAll({ type: "suspect", view: at.view });
    this.#updateTimer();
  }
}
