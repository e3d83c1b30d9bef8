import { TraceLog } from "../../cluster/common/trace-log.ts";
import type { Op } from "../../core/history/op.ts";
import type { Trace } from "../../core/history/trace.ts";
import type { NodeId } from "../../core/ids.ts";
import { TrafficReader } from "../engine/traffic.ts";
import type { World } from "../engine/world.ts";
import type { ProcessEvent, Segment, ServiceObserver } from "./incarnation.ts";

/** All clients run in one process, and often share connections, so their traffic has one lane. */
const CLIENT_LANE = "client";
const NEWEST_KEPT = 200_000;
const LINE_CHARS = 500;
const DETAIL_CHARS = 200;
/** How a process ends when a fault stops it. */
const BY_FAULT = /^(?:was killed|lost power)/;

/** A message that has been sent. Its later segments add to its detail. */
interface Sent {
  id: number;
  readonly type: string;
  detail: string;
}

/** Records the trace of simulated Node.js programs: their requests and responses, their output, and their crashes. */
export class ServiceTraceRecorder {
  readonly observer: ServiceObserver;
  readonly #nodes: readonly NodeId[];
  readonly #log: TraceLog;
  readonly #reader = new TrafficReader();
  /** By the first segment of each message. */
  readonly #sent = new WeakMap<Segment, Sent>();
  /** The latest message in each direction of each connection. */
  readonly #latest = new Map<string, Sent>();
  /** The receipt of each message, which shares its detail. */
  readonly #receipts = new WeakMap<Sent, { detail: string }>();
  #startedUs: number | null = null;

  constructor(world: World, nodes: readonly NodeId[]) {
    this.#nodes = nodes;
    this.#log = new TraceLog({ newest: NEWEST_KEPT, nowUs: () => world.nowUs });
    this.#addRunning(CLIENT_LANE);
    this.observer = {
      onProcess: (node, event) => this.#onProcess(node, event),
      onOutput: (lane, stream, text) => {
        for (const line of text.split("\n").filter((it) => it.trim() !== ""))
          this.#log.add({ kind: "output", lane, stream, text: line.slice(0, LINE_CHARS) });
      },
      onSent: (segment) => this.#onSent(segment),
      onReceived: (segment) => this.#onReceived(segment),
      onLost: (segment) => this.#onLost(segment),
      onSynced: (lane) => this.#log.add({ kind: "synced", lane }),
      onPowerLost: (lane, lost, kept) => this.#log.add({ kind: "power-lost", lane, lost, kept }),
    };
  }

  /** Call this for each history entry as it is recorded. */
  onOp(op: Op): void {
    this.#startedUs ??= this.#log.nowUs() - Math.round(op.time / 1_000);
    this.#log.onOp(op);
  }

  /** Times count from the moment the cluster was up, as in the history. Earlier events get the time zero. */
  trace(): Trace {
    const trace = this.#log.trace([CLIENT_LANE, ...this.#nodes]);
    const shifted = (us: number): number => Math.max(0, us - (this.#startedUs ?? 0));
    const events = trace.events.map((event) => ({ ...event, atUs: shifted(event.atUs) }));
    return { ...trace, events, isOfServices: true };
  }

  #onProcess(lane: NodeId, event: ProcessEvent): void {
    if (event.kind !== "ended") this.#log.add({ ...event, lane });
    else if (event.why !== "was stopped")
      this.#log.add({ kind: "ended", lane, why: BY_FAULT.test(event.why) ? null : event.why });
    if (event.kind === "started") this.#addRunning(lane);
  }

  #addRunning(lane: string): void {
    const changes = [{ name: "role", from: null, to: "running" }];
    this.#log.add({ kind: "state", lane, role: "running", leader: false, term: null, changes });
  }

  #onSent(segment: Segment): void {
    const { type, detail } = this.#reader.read(segment);
    const direction = `${segment.connection} ${segment.isFromOpener}`;
    if (type !== null) {
      const event = {
        kind: "sent",
        lane: segment.from,
        to: segment.to,
        type,
        detail,
        id: 0,
      } as const;
      this.#log.add(event);
      this.#sent.set(segment, event);
      this.#latest.set(direction, event);
      return;
    }
    const message = this.#latest.get(direction);
    if (message === undefined) return;
    message.detail = `${message.detail} ${detail}`.trim().slice(0, DETAIL_CHARS);
    Object.assign(this.#receipts.get(message) ?? {}, { detail: message.detail });
  }

  #onReceived(segment: Segment): void {
    const message = this.#sent.get(segment);
    if (message === undefined) return;
    const { id: sent, type, detail } = message;
    const { from, to: lane } = segment;
    const event = { kind: "received", lane, from, sent, changed: false, type, detail } as const;
    this.#log.add(event);
    this.#receipts.set(message, event);
  }

  #onLost(segment: Segment): void {
    const message = this.#sent.get(segment);
    if (message === undefined) return;
    const { id: sent, type, detail } = message;
    const once = { why: "connection-closed", times: 1, untilUs: this.#log.nowUs() };
    this.#log.add({
      kind: "lost",
      lane: segment.from,
      to: segment.to,
      sent,
      type,
      detail,
      ...once,
    });
  }
}
