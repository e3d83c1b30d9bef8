import { faultRecord } from "../../core/faults/faults.ts";
import type { Op } from "../../core/history/op.ts";
import {
  clientLane,
  type Inspection,
  type Trace,
  type TraceEvent,
} from "../../core/history/trace.ts";
import { NEMESIS, type NodeId, type ProcessId } from "../../core/ids.ts";
import { violationOf, withoutDangling } from "./trace-facts.ts";

export type Unplaced<E> = E extends TraceEvent ? Omit<E, "id" | "atUs" | "cause"> : never;

export interface TraceLogOptions {
  /** The minimum number of recent events to keep. Older events are dropped. */
  readonly newest: number;
  readonly nowUs: () => number;
  readonly inspection?: Inspection | undefined;
}

/** Collects trace events as they happen, including client and nemesis operations. */
export class TraceLog {
  readonly #options: TraceLogOptions;
  #events: TraceEvent[] = [];
  #nextId = 0;
  /** Maps each session to its client's lane. */
  readonly #lanes = new Map<string, string>();
  readonly #openCalls = new Map<string, number>();
  /** For each client lane, the last message received since its invocation. */
  readonly #responses = new Map<string, number>();

  constructor(options: TraceLogOptions) {
    this.#options = options.inspection?.keepsAll ? { ...options, newest: Infinity } : options;
  }

  nowUs(): number {
    return this.#options.nowUs();
  }

  /** Associates a session with the client of `process`. */
  onSession(process: ProcessId, session: string): void {
    this.#lanes.set(session, clientLane(process));
  }

  /** The lane of an endpoint: a node's id, or the client's lane for a session. */
  laneOf(end: string): string {
    return this.#lanes.get(end) ?? end;
  }

  /** The pending invocation of the client in this lane. */
  openCallOf(lane: string): number | null {
    return this.#openCalls.get(lane) ?? null;
  }

  /** Records that a client received event `id` while its operation was pending. */
  onResponse(lane: string, id: number): void {
    if (this.#openCalls.has(lane)) this.#responses.set(lane, id);
  }

  /** Adds a history entry to the trace. */
  onOp(op: Op): void {
    if (op.process === NEMESIS) {
      this.#onNemesisOp(op);
      return;
    }
    const lane = clientLane(op.process);
    if (op.type === "invoke") {
      this.#responses.delete(lane);
      this.#openCalls.set(lane, this.add({ kind: "called", lane, op }));
      return;
    }
    const called = this.#openCalls.get(lane) ?? null;
    this.#openCalls.delete(lane);
    this.add({ kind: "returned", lane, op, called }, this.#responses.get(lane) ?? called);
  }

  /** Adds the event and returns its id. Mutates the event, because copying it takes ten times as long. */
  add(event: Unplaced<TraceEvent>, cause: number | null = null): number {
    return this.keep(Object.assign(event, this.place(), { cause })).id;
  }

  /** Allocates the id and timestamp of the next event. */
  place(): Pick<TraceEvent, "id" | "atUs"> {
    const pause = this.#options.inspection?.pause;
    if (pause?.before.id === this.#nextId && pause.before.moment === undefined) pause.run();
    return { id: this.#nextId++, atUs: this.#options.nowUs() };
  }

  /** Stores an event that already has its id and timestamp. */
  keep<E extends TraceEvent>(event: E): E {
    const { inspection, newest } = this.#options;
    this.#events.push(event);
    inspection?.onEvent?.(event);
    if (this.#events.length >= 2 * newest) this.#events = this.#events.slice(-newest);
    return event;
  }

  trace(nodes: readonly NodeId[]): Trace {
    const events = this.#events.slice(-this.#options.newest);
    const first = events[0]?.id ?? this.#nextId;
    return {
      nodes,
      events: events.map((event) => withoutDangling(event, first)),
      droppedCount: first,
    };
  }

  #onNemesisOp(op: Op): void {
    const record = faultRecord(op);
    if (record) {
      const { fault, phase, outcome, nodes, description } = record;
      this.add({ kind: "fault", lane: NEMESIS, fault, phase, outcome, nodes, description });
      return;
    }
    const violation = violationOf(op);
    if (violation) this.add({ kind: "violation", ...violation });
  }
}
