import { factsOf } from "../cluster/common/trace-facts.ts";
import { TraceLog } from "../cluster/common/trace-log.ts";
import type { MessageObserver } from "../cluster/message-observer.ts";
import { type FaultRecord, faultRecord } from "../core/faults/faults.ts";
import { harnessNote } from "../core/history/notes.ts";
import type { Op } from "../core/history/op.ts";
import type { Inspection, Trace, TraceEvent } from "../core/history/trace.ts";
import type { NodeId, ProcessId, TimeNs } from "../core/ids.ts";
import type { Clock } from "../core/time/clock.ts";
import type { Message } from "../node/message.ts";

export interface MessageRecorderOptions {
  readonly clock: Pick<Clock, "now">;
  readonly nodes: readonly NodeId[];
  readonly services: readonly string[];
  /** The maximum number of messages recorded in each window of {@link WINDOW_MS}. */
  readonly maxPerWindow?: number;
  readonly inspection?: Inspection | undefined;
}

/** The number of most recent events to keep. */
const NEWEST_KEPT = 100_000;
/** Heavy traffic is sampled per window, because recording a message takes longer than delivering it. */
const WINDOW_MS = 100;
const MAX_PER_WINDOW = 1_000;
const CLOCK_CHECK_EVERY = 64;
/** Longer messages are recorded only by type and length. */
const READ_CHARS = 2_000;
const TYPE = /"type":\s*"([^"\\]{1,60})"/;
const NS_PER_US = 1_000;
const MS_TO_NS = 1_000_000;
/** The id of a message that was not recorded. */
const UNRECORDED = -1;

/** The faults that stop a node's process, and those that suspend it. */
const ENDING: readonly string[] = ["kill", "terminate", "power-loss", "corruption"];
const HALTING: readonly string[] = ["pause"];

/** Records the messages of real nodes and of simulated Maelstrom programs, along with operations and faults, for the message diagram. */
export class MessageRecorder implements MessageObserver {
  readonly #clock: Pick<Clock, "now">;
  readonly #maxPerWindow: number;
  readonly #log: TraceLog;
  /** The endpoints that have their own lane: all nodes, and the services that received a request. */
  readonly #lanes: Set<string>;
  readonly #services: ReadonlySet<string>;
  readonly #clients = new Set<string>();
  /** The nodes that each fault has stopped or suspended. */
  readonly #hit = new Map<string, readonly NodeId[]>();
  readonly #incarnations = new Map<NodeId, number>();
  /** When the run started, or null before that. */
  #startNs: TimeNs | null = null;
  #windowEndNs = 0;
  #leftInWindow = 0;
  #unwrittenCount = 0;

  constructor(options: MessageRecorderOptions) {
    const { clock, inspection, maxPerWindow = MAX_PER_WINDOW, nodes, services } = options;
    this.#clock = clock;
    this.#maxPerWindow = maxPerWindow;
    this.#lanes = new Set(nodes);
    this.#services = new Set(services);
    const nowUs = (): number => Math.round((clock.now() - (this.#startNs ?? 0)) / NS_PER_US);
    this.#log = new TraceLog({ newest: NEWEST_KEPT, nowUs, inspection });
  }

  /** Associates a session with the client of `process`. */
  onSession(process: ProcessId, session: string): void {
    this.#clients.add(session);
    this.#log.onSession(process, session);
  }

  /** Call this for each history entry as it is recorded. */
  onOp(op: Op): void {
    if (this.#startNs === null) {
      this.#startNs = this.#clock.now() - op.time;
      for (const node of this.#lanes) this.#runs(node, "running");
      for (const service of this.#services) this.#runs(service, "service");
    }
    this.#log.onOp(op);
    const record = faultRecord(op);
    if (record) this.#onFault(record);
    const note = harnessNote(op);
    if (note?.note === "incident" && note.kind === "exited" && this.#lanes.has(note.node))
      this.#log.add({ kind: "ended", lane: note.node, why: note.message.split("\n")[0] ?? "" });
  }

  onSent(from: string, to: string, line: string): number {
    if (this.#startNs === null || !this.#isSeen(from) || !this.#isSeen(to)) return UNRECORDED;
    if (!this.#hasRoom()) {
      this.#unwrittenCount++;
      return UNRECORDED;
    }
    const ends = { lane: this.#log.laneOf(from), to: this.#log.laneOf(to) };
    return this.#log.add({ kind: "sent", ...ends, ...unread(line) });
  }

  onReceived(sent: number, from: string, to: string): void {
    if (sent === UNRECORDED) return;
    const ends = { lane: this.#log.laneOf(to), from: this.#log.laneOf(from) };
    const id = this.#log.add({ kind: "received", ...ends, sent, changed: false, ...AS_SENT });
    this.#log.onResponse(ends.lane, id);
  }

  onLost(sent: number, from: string, to: string, _line: string, why: string): void {
    if (sent === UNRECORDED) return;
    const ends = { lane: this.#log.laneOf(from), to: this.#log.laneOf(to) };
    const once = { times: 1, untilUs: this.#log.nowUs() };
    this.#log.add({ kind: "lost", ...ends, sent, why, ...once, ...AS_SENT });
  }

  /** Returns null if no messages were observed. */
  trace(): Trace | null {
    const trace = this.#log.trace([...this.#lanes]);
    if (!trace.events.some(({ kind }) => kind === "received" || kind === "lost")) return null;
    const read = { ...trace, events: withFacts(trace.events) };
    return this.#unwrittenCount === 0 ? read : { ...read, unwrittenCount: this.#unwrittenCount };
  }

  #isSeen(end: string): boolean {
    if (this.#lanes.has(end) || this.#clients.has(end)) return true;
    if (this.#services.has(end)) this.#lanes.add(end);
    return this.#lanes.has(end);
  }

  #hasRoom(): boolean {
    if (this.#leftInWindow === 0) {
      // Under heavy traffic, reading the clock for every message would dominate the cost.
      if (this.#unwrittenCount % CLOCK_CHECK_EVERY !== 0) return false;
      const nowNs = this.#clock.now();
      if (nowNs < this.#windowEndNs) return false;
      this.#windowEndNs = nowNs + WINDOW_MS * MS_TO_NS;
      this.#leftInWindow = this.#maxPerWindow;
    }
    this.#leftInWindow--;
    return true;
  }

  #onFault({ fault, nodes, outcome }: FaultRecord): void {
    const isEnding = ENDING.includes(fault);
    if (!isEnding && !HALTING.includes(fault)) return;
    if (outcome === "installed") {
      this.#hit.set(fault, nodes);
      for (const lane of nodes)
        this.#log.add(isEnding ? { kind: "ended", lane, why: null } : { kind: "paused", lane });
    } else if (outcome === "healed") {
      for (const lane of this.#hit.get(fault) ?? []) {
        const incarnation = (this.#incarnations.get(lane) ?? 1) + 1;
        this.#incarnations.set(lane, incarnation);
        this.#log.add(
          isEnding ? { kind: "started", lane, incarnation } : { kind: "resumed", lane },
        );
        this.#runs(lane, "running");
      }
      this.#hit.delete(fault);
    }
  }

  /** These nodes cannot report a role, so the recorder supplies one. */
  #runs(lane: string, role: string): void {
    this.#log.add({ kind: "state", lane, role, leader: false, term: null, changes: [] });
  }
}

interface Facts {
  readonly type: string;
  readonly detail: string;
}

/** A placeholder for received and lost events. Each message is parsed once, after the run, from its send event. */
const AS_SENT: Facts = { type: "message", detail: "" };

/** Copies the line, because a substring would keep its whole parent string in memory. */
function unread(line: string): Facts {
  if (line.length <= READ_CHARS) return { type: "", detail: Buffer.from(line).toString() };
  const ends = [line.slice(0, READ_CHARS), line.slice(-READ_CHARS)];
  const type = ends.map((end) => TYPE.exec(end)?.[1]).find((found) => found !== undefined);
  return {
    type: "",
    detail: JSON.stringify({ body: { type: type ?? "message", characters: line.length } }),
  };
}

function withFacts(events: readonly TraceEvent[]): readonly TraceEvent[] {
  const sentFacts = new Map<number, Facts>();
  return events.map((event) => {
    if (event.kind === "sent") {
      const { body }: Message = JSON.parse(event.detail);
      const facts = factsOf(body);
      sentFacts.set(event.id, facts);
      return { ...event, ...facts };
    }
    if (event.kind !== "received" && event.kind !== "lost") return event;
    return { ...event, ...sentFacts.get(event.sent ?? UNRECORDED) };
  });
}
