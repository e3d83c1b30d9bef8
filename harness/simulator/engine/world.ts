import { assert, internalError } from "../../core/assert.ts";
import { DEFAULT_START_MS } from "../../core/plans/start-time.ts";
import type { Cancel, Clock } from "../../core/time/clock.ts";
import { EventHash, wordOf } from "./event-hash.ts";
import { EventQueue, type QueuedEvent } from "./event-queue.ts";

const NS_PER_US = 1_000;
/** More events than this at one instant mean a livelock, such as a timer that keeps rescheduling itself for now. */
const MAX_EVENTS_PER_INSTANT = 1_000_000;

/** Describes an event for the hash and the trace, such as `deliver`, `n1`, `append_entries from n2`. */
export interface EventLabel {
  readonly kind: "deliver" | "timer" | "disk" | "client" | "clog" | "wake";
  /** Where the event happens: a node, a client, or the harness itself. */
  readonly where: string;
  readonly detail: string;
  /** The hash of the fields above. */
  readonly word: number;
}

/** Creates a label. Reuse it for many events, so that its hash is computed only once. */
export function eventLabel(kind: EventLabel["kind"], where: string, detail: string): EventLabel {
  return { kind, where, detail, word: wordOf(`${kind}\n${where}\n${detail}`) };
}

interface Event extends QueuedEvent {
  readonly label: EventLabel;
  readonly argument: unknown;
}

/** Receives every event just before it runs. */
export type EventListener = (nowUs: number, label: EventLabel) => void;

/**
 * The simulator's event loop. Events run in time order, and in scheduling order at the same instant. Time is in integer
 * microseconds and jumps from one event to the next, so idle time costs nothing.
 */
export class World {
  /** The Unix time at which the simulation starts. */
  readonly startMs: number;
  readonly #queue = new EventQueue<Event>();
  readonly #hash = new EventHash();
  readonly #listeners: EventListener[] = [];
  #nowUs = 0;
  #sequence = 0;
  #eventCount = 0;
  #atThisMoment = 0;
  #woke = false;

  /** The clock for the runner, the nemesis and the clients. Unlike node timers, its callbacks can settle promises. */
  readonly clock: Clock = {
    now: () => this.#nowUs * NS_PER_US,
    schedule: (atNs, run) => this.at(Math.ceil(atNs / NS_PER_US), WAKE, run),
  };

  constructor(startMs: number = DEFAULT_START_MS) {
    this.startMs = startMs;
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  get eventCount(): number {
    return this.#eventCount;
  }

  /** A hash of the times and labels of all events so far, and of what {@link World.addToHash} received. */
  get hash(): string {
    return this.#hash.digest();
  }

  /** @param word 32 bits. */
  addToHash(word: number): void {
    this.#hash.addWord(word);
  }

  /** Schedules an event at `atUs`, or now if that time has passed. */
  at(atUs: number, label: EventLabel, run: () => void): Cancel {
    const event = this.#add(atUs, label, run, undefined);
    return () => this.#queue.cancel(event);
  }

  after(delayUs: number, label: EventLabel, run: () => void): Cancel {
    return this.at(this.#nowUs + delayUs, label, run);
  }

  /** Like {@link World.at}, but cannot be canceled. Sharing one `run` avoids allocating a closure per event. */
  post<A>(atUs: number, label: EventLabel, run: (argument: A) => void, argument: A): void {
    this.#add(atUs, label, run as (argument: unknown) => void, argument);
  }

  /** Drops all pending events, so that what they refer to can be collected. */
  clear(): void {
    for (let event = this.#queue.pop(); event; event = this.#queue.pop()) event.run = null;
  }

  listen(listener: EventListener): void {
    this.#listeners.push(listener);
  }

  /**
   * Runs the next event. Returns false if there is none.
   * @throws Error, naming the last event, if a million events ran without time advancing.
   */
  step(): boolean {
    const event = this.#queue.pop();
    if (event === undefined) return false;
    const { run, label, atUs, argument } = event;
    event.run = null;
    if (atUs !== this.#nowUs) this.#atThisMoment = 0;
    else if (++this.#atThisMoment > MAX_EVENTS_PER_INSTANT)
      throw internalError(standstill(atUs, label));
    this.#nowUs = atUs;
    this.#eventCount++;
    this.#hash.addNumber(atUs);
    this.#hash.addWord(label.word);
    for (const listener of this.#listeners) listener(atUs, label);
    if (label.kind === "wake" || label.kind === "client") this.#woke = true;
    run?.(argument);
    return true;
  }

  #add(
    dueUs: number,
    label: EventLabel,
    run: (argument: unknown) => void,
    argument: unknown,
  ): Event {
    if (!Number.isSafeInteger(dueUs))
      assert(false, `time must be an integer number of microseconds, got ${dueUs}`);
    const atUs = Math.max(dueUs, this.#nowUs);
    const event: Event = { atUs, sequence: this.#sequence++, run, label, argument };
    this.#queue.push(event);
    return event;
  }

  /** Call this after settling a promise inside a node's event. */
  wake(): void {
    this.#woke = true;
  }

  /** Whether events since the last call may have settled a promise. */
  takeWoke(): boolean {
    const woke = this.#woke;
    this.#woke = false;
    return woke;
  }
}

function standstill(atUs: number, { kind, where, detail }: EventLabel): Error {
  return new Error(
    `simulated time is stuck at ${atUs} us after ${MAX_EVENTS_PER_INSTANT} events; the last was: ${kind} ${where} ${detail}`,
  );
}

const WAKE = eventLabel("wake", "harness", "");
