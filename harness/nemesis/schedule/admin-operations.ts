import { NS_PER_MS, type TimeNs } from "../../core/ids.ts";
import type { Json } from "../../core/json.ts";
import { random, type Seed } from "../../core/random.ts";
import type { ScheduledFault } from "../../core/schedule.ts";
import type {
  Context,
  Generator,
  GeneratorEvent,
  NemesisLane,
  Next,
} from "../../generator/generator.ts";
import { pendingUntilEvent } from "../../generator/index.ts";
import { isEndOfOperation, offer } from "./lane.ts";

export interface AdminOperationPlan {
  readonly lane: NemesisLane;
  readonly seed: Seed;
  readonly intervalMs: number;
  readonly start: string;
  readonly targets: readonly string[];
}

const NS_PER_US = 1_000;

/** The delay between one admin operation and the next, in fractions of an interval. */
const SOON = { low: 0.02, high: 0.15 } as const;
const LATER = { low: 0.2, high: 0.8 } as const;

/**
 * Generates admin operations indefinitely. They are scheduled independently of faults, and are not undone in between.
 * Half of the time, the next operation follows after only a short delay.
 */
export function randomAdminOperations({
  lane,
  seed,
  intervalMs,
  start,
  targets,
}: AdminOperationPlan): Generator {
  return new AdminOperations(lane, start, 0, 0, (position, sinceNs) => {
    const stream = random(seed, lane, "act", position);
    const { low, high } = stream.chance(1, 2) ? SOON : LATER;
    const inUs = (fraction: number): number => Math.ceil(fraction * intervalMs * 1_000);
    const waitsNs = stream.between(inUs(low), inUs(high)) * NS_PER_US;
    return { atNs: sinceNs + waitsNs, value: { target: stream.pick(targets) } };
  });
}

export interface AdminOperationSchedule {
  readonly lane: NemesisLane;
  readonly start: string;
  readonly acts: readonly ScheduledFault[];
}

/** Generates these admin operations at their given times from the start of the run. Late ones start immediately. */
export function scheduledAdminOperations({ lane, start, acts }: AdminOperationSchedule): Generator {
  const inOrder = acts.toSorted((a, b) => a.startAtMs - b.startAtMs);
  return new AdminOperations(lane, start, 0, 0, (position) => {
    const op = inOrder[position];
    return op ? { atNs: Math.round(op.startAtMs * NS_PER_MS), value: op.value } : null;
  });
}

interface AdminOperation {
  readonly atNs: TimeNs;
  readonly value: Json;
}

/** The operation at `position`, given that the previous one completed at `sinceNs`. Null if there are no more. */
type OpAt = (position: number, sinceNs: TimeNs) => AdminOperation | null;

class AdminOperations implements Generator {
  readonly #lane: NemesisLane;
  readonly #start: string;
  readonly #position: number;
  readonly #sinceNs: TimeNs;
  readonly #opAt: OpAt;

  constructor(lane: NemesisLane, start: string, position: number, sinceNs: TimeNs, opAt: OpAt) {
    this.#lane = lane;
    this.#start = start;
    this.#position = position;
    this.#sinceNs = sinceNs;
    this.#opAt = opAt;
  }

  next(context: Context): Next {
    if (!context.isFree(this.#lane)) return pendingUntilEvent(this);
    const op = this.#opAt(this.#position, this.#sinceNs);
    if (op === null) return { kind: "done" };
    const rest = this.#from(this.#position + 1, op.atNs);
    return offer(context, this.#lane, op.atNs, this.#start, op.value, rest);
  }

  update(context: Context, event: GeneratorEvent): Generator {
    if (!isEndOfOperation(context, event, this.#lane)) return this;
    return this.#from(this.#position, event.time);
  }

  #from(position: number, sinceNs: TimeNs): AdminOperations {
    return new AdminOperations(this.#lane, this.#start, position, sinceNs, this.#opAt);
  }
}
