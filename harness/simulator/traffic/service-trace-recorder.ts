import { TraceLog } from "../../cluster/common/trace-log.ts";
import type { Op } from "../../core/history/op.ts";
import { stallText } from "../../core/history/stalls.ts";
import { clientLane, type Inspection, type Trace } from "../../core/history/trace.ts";
import { NEMESIS, type NodeId } from "../../core/ids.ts";
import type { ProcessEvent, Segment, ServiceObserver, SocketCall } from "../engine/incarnation.ts";
import type { World } from "../engine/world.ts";
import { outside, running } from "../nodejs/sim-process.ts";
import { SourceRecorder } from "../nodejs/source-recorder.ts";
import { FileRecorder } from "./file-recorder.ts";
import { TrafficReader } from "./traffic.ts";

/** All clients run in one process, and often share connections, so their traffic has one lane. */
const CLIENT_LANE = "client";
/** Real servers send heartbeats all the time, so a run of them keeps a long trace only for an inspection. */
const NEWEST_KEPT = { long: 200_000, short: 20_000 } as const;
const LINE_CHARS = 500;
const DETAIL_CHARS = 400;
const RESPONSE = /^(?:\d{3}|OK|ERROR)$/;

/** A message that has been sent. Its later segments add to its detail. */
interface Sent {
  id: number;
  readonly type: string;
  detail: string;
}

interface TracedCluster {
  readonly hosts: readonly NodeId[];
  readonly isStepped: boolean;
  readonly hasNodePrograms: boolean;
}

/** Records the trace of simulated Node.js programs and of stepped programs: their requests and responses, their output, and their crashes. */
export class ServiceTraceRecorder {
  readonly observers: readonly ServiceObserver[];
  /** Null unless the trace has lines of code. */
  readonly #sources: SourceRecorder | null;
  /** Null unless the run is inspected. */
  readonly #files: FileRecorder | null;
  readonly #nodes: readonly NodeId[];
  readonly #log: TraceLog;
  /** Null unless nodes are stepped. A stepper limits its output. */
  readonly #output: Record<string, string> | null;
  readonly #reader = new TrafficReader();
  /** By the first segment of each message. */
  readonly #sent = new WeakMap<Segment, Sent>();
  /** The latest message in each direction of each connection. */
  readonly #latest = new Map<string, Sent>();
  /** The receipt of each message, which shares its detail. */
  readonly #receipts = new WeakMap<Sent, { detail: string }>();
  /** For each connection, the requests that the server has read and not answered. */
  readonly #unanswered = new Map<number, number[]>();
  #startedUs: number | null = null;

  constructor(
    world: World,
    { hasNodePrograms, hosts, isStepped }: TracedCluster,
    inspection?: Inspection,
    isOneOfMany = false,
  ) {
    const newest = NEWEST_KEPT[isStepped && !inspection ? "short" : "long"];
    this.#nodes = hosts;
    this.#output = isStepped ? {} : null;
    this.#log = new TraceLog({ newest, nowUs: () => world.nowUs, inspection });
    this.#files = inspection ? new FileRecorder(this.#log) : null;
    this.#sources =
      inspection && hasNodePrograms ? new SourceRecorder(world, this.#log, inspection) : null;
    this.#addRunning(CLIENT_LANE);
    const observer: ServiceObserver = {
      onProcess: (node, event) => this.#onProcess(node, event),
      onOutput: (lane, stream, text) => {
        if (this.#output) this.#output[lane] = (this.#output[lane] ?? "") + text;
        const origin = this.#sources?.here();
        for (const line of text.split("\n").filter((it) => it.trim() !== ""))
          this.#log.add({
            kind: "output",
            lane,
            stream,
            text: line.slice(0, LINE_CHARS),
            ...origin,
          });
      },
      // Most runs of a hunt pass, and a failure gets its messages from a replay.
      ...((inspection || !isStepped || !isOneOfMany) && {
        onSent: (segment) => this.#onSent(segment),
        onReceived: (segment) => this.#onReceived(segment),
        onLost: (segment, why) => this.#onLost(segment, why),
      }),
      onStall: (it) =>
        this.#log.add({
          kind: "local",
          lane: it.node,
          of: "thread",
          type: "stall",
          detail: stallText(it),
        }),
      onSynced: (lane) => this.#log.add({ kind: "synced", lane }),
      onPowerLost: (lane, lost, kept, changes = []) => {
        const lostEvents = this.#files?.eventsOf(lane, changes);
        this.#log.add({ kind: "power-lost", lane, lost, kept, ...(lostEvents && { lostEvents }) });
      },
    };
    if (inspection)
      observer.onFile = (lane, call) => this.#files?.add(lane, call, this.#sources?.here());
    if (inspection && isStepped) observer.onSocket = (lane, call) => this.#onSocket(lane, call);
    this.observers = this.#sources ? [observer, this.#sources.observer] : [observer];
  }

  /** Call this just before the run. Returns a function to call after it. */
  start(): () => void {
    return this.#sources?.sites.start() ?? (() => {});
  }

  /** Call this for each history entry as it is recorded. */
  onOp(op: Op): void {
    this.#startedUs ??= this.#log.nowUs() - Math.round(op.time / 1_000);
    this.#log.onOp(op);
    const isCall = op.type === "invoke" && op.process !== NEMESIS;
    this.#sources?.onOp(isCall ? this.#log.openCallOf(clientLane(op.process)) : null);
  }

  /** Times count from the moment the cluster was up, as in the history. Earlier events get the time zero. */
  trace(): Trace {
    const trace = this.#log.trace([CLIENT_LANE, ...this.#nodes]);
    const shifted = (us: number): number => Math.max(0, us - (this.#startedUs ?? 0));
    const events = trace.events.map((event) => ({ ...event, atUs: shifted(event.atUs) }));
    return {
      ...trace,
      events,
      isOfServices: true,
      ...(this.#output && { output: this.#output }),
      ...(this.#files && { frames: this.#sources?.frames ?? [] }),
    };
  }

  #onProcess(lane: NodeId, event: ProcessEvent): void {
    if (event.kind !== "ended") this.#log.add({ ...event, lane });
    else if (!event.isRunOver) {
      const { by, how, uncaught } = event;
      const crash = uncaught && {
        how: uncaught.how,
        error: uncaught.error,
        ...this.#sources?.originsOf(uncaught),
      };
      // A fault at an I/O event ends the process in the middle of its call.
      const origin = running?.machine.node === lane ? this.#sources?.here() : {};
      this.#log.add({
        kind: "ended",
        lane,
        why: by === "itself" ? how : null,
        ...(crash && { crash }),
        ...origin,
      });
    }
    if (event.kind === "started") this.#addRunning(lane);
  }

  #addRunning(lane: string): void {
    const changes = [{ name: "role", from: null, to: "running" }];
    this.#log.add({ kind: "state", lane, role: "running", leader: false, term: null, changes });
  }

  /** `SourceRecorder` has the sockets of Node.js programs. */
  #onSocket(lane: string, { call: type, peer: detail }: SocketCall): void {
    if (type !== "read" && type !== "write" && !running?.isProgram)
      this.#log.add({ kind: "local", lane, of: "socket", type, detail });
  }

  #onSent(segment: Segment): void {
    const { connection, from: lane, isFromOpener, to } = segment;
    const { type, detail } = outside(() => this.#reader.read(segment));
    const direction = `${connection} ${isFromOpener}`;
    if (type !== null) {
      const isResponse = !isFromOpener && RESPONSE.test(type);
      const answers = (isResponse && this.#unanswered.get(connection)?.splice(0)) || [];
      const facts = { lane, to, type, detail, ...(answers.length > 0 && { answers }) };
      const event = { kind: "sent", ...facts, id: 0 } as const;
      this.#log.add(event);
      this.#sent.set(segment, event);
      this.#latest.set(direction, event);
    }
    const message = this.#latest.get(direction);
    this.#sources?.onSent(segment, message, type !== null);
    if (type !== null || message === undefined) return;
    message.detail = `${message.detail} ${detail}`.trim().slice(0, DETAIL_CHARS);
    Object.assign(this.#receipts.get(message) ?? {}, { detail: message.detail });
  }

  #onReceived(segment: Segment): void {
    const message = this.#sent.get(segment);
    if (message === undefined) return;
    const { id: sent, type, detail } = message;
    const { connection, from, isFromOpener, to: lane } = segment;
    if (isFromOpener && !this.#unanswered.get(connection)?.push(sent))
      this.#unanswered.set(connection, [sent]);
    const event = { kind: "received", lane, from, sent, changed: false, type, detail } as const;
    this.#log.add(event);
    this.#receipts.set(message, event);
  }

  #onLost(segment: Segment, why = "connection-closed"): void {
    const message = this.#sent.get(segment);
    if (message === undefined) return;
    const { id: sent, type, detail } = message;
    const once = { why, times: 1, untilUs: this.#log.nowUs() };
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
