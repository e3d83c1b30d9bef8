import {
  briefJson,
  changesBetween,
  factsOf,
  type StateSummary,
  stateSummaryOf,
  termOf,
} from "../../cluster/common/trace-facts.ts";
import { TraceLog } from "../../cluster/common/trace-log.ts";
import type { Op } from "../../core/history/op.ts";
import type { Inspection, MessageReceived, Trace } from "../../core/history/trace.ts";
import type { NodeId, ProcessId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";
import type { World } from "../engine/world.ts";
import type { SimObserver } from "./observer.ts";
import type { Envelope } from "./sim-network.ts";
import type { ProcessChange, SimNode } from "./sim-node.ts";

export interface TraceOptions {
  readonly nodes: readonly NodeId[];
  /** The minimum number of recent events to keep. Older events are dropped. Default: 200,000. */
  readonly newest?: number;
  readonly inspection?: Inspection | undefined;
}

export interface TraceRecorder {
  /** Pass this to the cluster. */
  readonly observer: SimObserver;
  /** Associates a session with the client of `process`. */
  onSession(process: ProcessId, session: string): void;
  /** Call this for each history entry as it is recorded, to add operations, faults and violations to the trace. */
  onOp(op: Op): void;
  trace(): Trace;
}

/** Records a simulation's trace. It inspects the node after every handler, which is too slow to do in every run. */
export function createTraceRecorder(world: World, options: TraceOptions): TraceRecorder {
  return new Recorder(world, options);
}

const NEWEST_KEPT = 200_000;

type Writable<T> = { -readonly [K in keyof T]: T[K] };

class Recorder implements TraceRecorder {
  readonly observer: SimObserver;
  readonly #world: World;
  readonly #nodes: readonly NodeId[];
  readonly #log: TraceLog;
  readonly #members = new Map<NodeId, SimNode>();
  readonly #summaries = new Map<NodeId, StateSummary>();
  /** The id of the send event of each message object. */
  readonly #sendIds = new WeakMap<Message, number>();
  /** The message whose handler is running. */
  #handled: Writable<MessageReceived> | null = null;

  constructor(world: World, { inspection, nodes, newest = NEWEST_KEPT }: TraceOptions) {
    this.#world = world;
    this.#nodes = nodes;
    this.#log = new TraceLog({ newest, nowUs: () => world.nowUs, inspection });
    this.observer = {
      onHandled: (node) => this.#onHandled(node),
      onSynced: ({ id }) => this.#log.add({ kind: "synced", lane: id }),
      onProcess: (node, what) => this.#onProcess(node, what),
      onPowerLost: (lane, lost, kept) => this.#log.add({ kind: "power-lost", lane, lost, kept }),
      onSent: (envelope) => this.#onSent(envelope),
      onCopied: ({ message }, copy) => {
        const sent = this.#sendIds.get(message);
        if (sent !== undefined) this.#sendIds.set(copy.message, sent);
      },
      onLost: (envelope, why) => this.#onLost(envelope, why),
      onReceived: (message) => this.#onReceived(message),
    };
  }

  onSession(process: ProcessId, session: string): void {
    this.#log.onSession(process, session);
  }

  onOp(op: Op): void {
    this.#log.onOp(op);
  }

  trace(): Trace {
    return this.#log.trace(this.#nodes);
  }

  #onProcess(node: SimNode, what: ProcessChange): void {
    const lane = node.id;
    this.#members.set(lane, node);
    switch (what.kind) {
      case "started":
        this.#log.add({ kind: "started", lane, incarnation: node.incarnation });
        return;
      case "ended":
        this.#summaries.delete(lane);
        this.#log.add({ kind: "ended", lane, why: what.why }, this.#handledBy(lane));
        this.#handled = null;
        return;
      default:
        this.#log.add({ kind: what.kind, lane });
    }
  }

  /** Records the node's state before the send, because the handler's state change may be what caused the send. */
  #onSent({ from, to, message }: Envelope): void {
    const node = this.#members.get(from);
    if (node) this.#recordState(node);
    const lane = this.#log.laneOf(from);
    const cause = node ? this.#handledBy(from) : this.#log.openCallOf(lane);
    const facts = factsOf(message.body);
    const id = this.#log.add({ kind: "sent", lane, to: this.#log.laneOf(to), ...facts }, cause);
    this.#sendIds.set(message, id);
  }

  #onLost({ from, to, message }: Envelope, why: string): void {
    const sent = this.#sendIds.get(message) ?? null;
    const ends = { lane: this.#log.laneOf(from), to: this.#log.laneOf(to) };
    const once = { times: 1, untilUs: this.#world.nowUs };
    this.#log.add({ kind: "lost", ...ends, sent, why, ...once, ...factsOf(message.body) });
  }

  #onReceived(message: Message): void {
    const sent = this.#sendIds.get(message) ?? null;
    const event: Writable<MessageReceived> = {
      kind: "received",
      ...this.#log.place(),
      cause: null,
      sent,
      lane: this.#log.laneOf(message.dest),
      from: this.#log.laneOf(message.src),
      changed: false,
      ...factsOf(message.body),
    };
    this.#log.keep(event);
    if (this.#members.has(message.dest)) this.#handled = event;
    else this.#log.onResponse(event.lane, event.id);
  }

  #onHandled(node: SimNode): void {
    this.#recordState(node);
    this.#handled = null;
  }

  #recordState(node: SimNode): void {
    const view = node.inspect();
    if (view === null) return;
    const summary = stateSummaryOf(view);
    const changes = changesBetween(this.#summaries.get(node.id), summary);
    if (changes.length === 0) return;
    this.#summaries.set(node.id, summary);
    if (this.#handled?.lane === node.id) this.#handled.changed = true;
    const state = { role: briefJson(view.role), leader: view.leader, term: termOf(view) };
    this.#log.add({ kind: "state", lane: node.id, ...state, changes }, this.#handledBy(node.id));
  }

  #handledBy(node: NodeId): number | null {
    return this.#handled?.lane === node ? this.#handled.id : null;
  }
}
