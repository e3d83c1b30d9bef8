import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Body } from "../../../../harness/node/message.ts";
import type { DiskContents, Env, TimerName } from "../../../../harness/node/program.ts";
import { CONNECTIONS_TIMER, Connections } from "../../../kit/connections.ts";
import { LAZY_SYNC_TIMER } from "../../../kit/durable-writes.ts";
import type { State } from "../state.ts";
import type { CoordinationSetup, ZabContext, ZabRole } from "./context.ts";
import { Following } from "./following.ts";
import { History } from "./history.ts";
import { Leading } from "./leading.ts";
import { LOOKING_TIMER, Looking } from "./looking.ts";
import {
  lookingSchema,
  messageSchema,
  type Proposal,
  type Snapshot,
  type ZabMessage,
} from "./messages.ts";

/** In ticks: the connection timeout, and the time that a new leader has to gather a majority. */
const TIMEOUT_TICKS = 8;
const SETUP_TICKS = 16;

export interface ZabOptions {
  /** Delivers the next change in the total order. */
  readonly deliver: (proposal: Proposal) => void;
  /** Returns the state after all delivered changes. */
  readonly save: () => State;
  /** Resets the state to a snapshot. Only a bug can make this undo delivered changes. */
  readonly restore: (snapshot: Snapshot) => void;
  /** Called when a follower reports activity on these sessions. */
  readonly onSessions: (alive: readonly number[]) => void;
}

/**
 * ZooKeeper's atomic broadcast (Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup
 * systems", DSN 2011). All nodes deliver the same changes in order, and a leader's changes follow earlier leaders'.
 */
export class Zab implements ZabContext {
  readonly env: Env;
  readonly setup: CoordinationSetup;
  readonly history: History;
  readonly connections: Connections;
  readonly majority: number;
  part: ZabRole | null = null;
  /** The length of the delivered prefix of the history. */
  deliveredCount = 0;
  readonly #options: ZabOptions;
  #sinceMs = 0;

  constructor(env: Env, setup: CoordinationSetup, recovered: DiskContents, options: ZabOptions) {
    const { tickMs } = setup.settings;
    this.env = env;
    this.setup = setup;
    this.history = new History(env, recovered, setup.bugs.has("ack-before-sync"));
    this.majority = Math.floor((env.peers.length + 1) / 2) + 1;
    this.#options = options;
    this.connections = new Connections(env, {
      intervalMs: tickMs,
      patienceMs: TIMEOUT_TICKS * tickMs,
      onMessage: (from, body) => this.#onMessage(from, body),
      onClosed: (node) => this.part?.onClosed(node),
    });
  }

  start(): void {
    this.#restore();
    this.connections.start();
    this.look();
  }

  look(): void {
    this.env.note("looking");
    this.connections.closeAll();
    this.#switchRole(() => new Looking(this));
  }

  lead(): void {
    const early = this.part instanceof Looking ? this.part.early : [];
    this.#switchRole(() => new Leading(this));
    for (const [from, message] of early) this.part?.onMessage(from, message);
  }

  follow(leader: NodeId): void {
    // Disconnect this node's own followers, so that they start a new election.
    this.connections.closeAll();
    this.#switchRole(() => new Following(this, leader));
  }

  receive(from: NodeId, body: Body): void {
    if (this.connections.receive(from, body)) return;
    const message = lookingSchema.safeParse(body).data;
    if (message === undefined) this.env.note("garbled-message", { from, type: body.type });
    else if (this.part instanceof Looking) this.part.onLooking(from, message);
    else if (message.type === "looking" && this.part instanceof Leading && this.part.isReady)
      this.env.send(from, { type: "leading" });
  }

  onTimer(name: TimerName): void {
    if (name === LOOKING_TIMER && this.part instanceof Looking) this.part.onTimer();
    if (name === LAZY_SYNC_TIMER) this.history.onLazySyncTimer();
    if (name !== CONNECTIONS_TIMER) return;
    this.connections.onTimer();
    const isSlow =
      this.env.clock.monotonic() - this.#sinceMs > SETUP_TICKS * this.setup.settings.tickMs;
    if (isSlow && this.part?.isReady === false && !(this.part instanceof Looking)) this.look();
  }

  send(to: NodeId, message: ZabMessage): void {
    this.connections.send(to, message);
  }

  onSessions(alive: readonly number[]): void {
    this.#options.onSessions(alive);
  }

  deliver(zxid: number): void {
    const { history, setup } = this;
    const count = history.countUpTo(zxid);
    while (this.deliveredCount < count)
      this.#options.deliver(history.after(this.deliveredCount++) as Proposal);
    if (count - history.snapshot.count >= setup.settings.snapshotEvery)
      history.compact({ count, zxid: history.zxidOf(count) ?? 0, state: this.#options.save() });
  }

  adoptHistory({ after, proposals, snapshot }: ZabMessage & { readonly type: "new-leader" }): void {
    if (snapshot) this.history.replaceAll(snapshot, proposals);
    else this.history.replaceAfter(after, proposals);
    if (snapshot || this.history.countUpTo(after) < this.deliveredCount) this.#restore();
  }

  #restore(): void {
    const { snapshot } = this.history;
    this.deliveredCount = snapshot.count;
    this.#options.restore(snapshot);
  }

  /** A role's constructor can itself switch to another role. The later role then wins. */
  #switchRole(create: () => ZabRole): void {
    this.#sinceMs = this.env.clock.monotonic();
    this.part = null;
    const part = create();
    this.part ??= part;
  }

  #onMessage(from: NodeId, body: Body): void {
    const message = messageSchema.safeParse(body).data;
    if (message === undefined) this.env.note("garbled-message", { from, type: body.type });
    else this.part?.onMessage(from, message);
  }
}
