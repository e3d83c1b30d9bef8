import { deriveSeed, drawBelow, type Seed } from "../../core/random.ts";
import type { EventLabel, World } from "../engine/world.ts";

/** The phases of libuv's loop. `pending` has the callbacks of requests that completed without waiting, and repeats after `poll`. */
export type Phase = "timers" | "pending" | "poll" | "check" | "close";

const TURN: readonly Phase[] = ["timers", "pending", "poll", "pending", "check", "close"];
const [TIMERS, POLL, AFTER_POLL, CHECK, CLOSE] = [0, 2, 3, 4, 5];
/** The way to the check phase takes time, so that a loop of immediates that waits for the clock ends. */
const TURN_US = { least: 10, spread: 90 } as const;
/** Some turns are slow, which lets a new timer overtake an immediate where Node.js allows that. */
const SLOW_TURN = { oneIn: 4, spreadUs: 3_000 } as const;

type Callback = () => void;

export interface LoopOptions {
  readonly world: World;
  readonly seed: Seed;
  readonly label: EventLabel;
  /** Makes the process the running one. */
  readonly enter: () => void;
}

/**
 * Orders the callbacks of one process as libuv does. A phase runs only the callbacks that were ready when it began, and
 * all others wait for their phase to come round again. While nothing waits, any order of timers and I/O is possible,
 * so each runs as soon as it is due. Every callback has an event of its own, which lets ticks and microtasks run.
 */
export class LoopPhases {
  isPaused = false;
  readonly #options: LoopOptions;
  readonly #seed: Seed;
  readonly #ready: Readonly<Record<Phase, Callback[]>> = {
    timers: [],
    pending: [],
    poll: [],
    check: [],
    close: [],
  };
  /** The rest of the current phase, last callback first. */
  #batch: Callback[] = [];
  /** The number of callbacks in `#ready` and `#batch`. */
  #count = 0;
  /** An index into {@link TURN}. */
  #position = CLOSE;
  /** The number of the event in which the current phase began. Null before the main script has run. */
  #beganIn: number | null = null;
  #isScheduled = false;
  #isClosed = false;

  constructor(options: LoopOptions) {
    this.#options = options;
    this.#seed = deriveSeed(options.seed, "loop");
  }

  /** Whether the current phase has more callbacks. The process cannot exit before they have run. */
  get isInPhase(): boolean {
    return this.#batch.length > 0;
  }

  /**
   * Runs a timer that is due or I/O that has completed, as the rest of the current event if its phase allows that.
   * @param causedIn the number of the event that set the timer or started the I/O.
   */
  deliver(phase: "timers" | "poll", causedIn: number, callback: Callback): void {
    if (this.#isClosed) return;
    if (!this.isPaused && this.#count === 0) {
      const position = phase === "timers" ? TIMERS : POLL;
      // The main script runs before the first turn.
      this.#begin(this.#beganIn === null ? CLOSE : position);
    } else if (!this.#belongsToPhase(phase, causedIn)) {
      this.defer(phase, callback);
      return;
    } else if (this.#batch.length > 0) {
      this.#batch.unshift(callback);
      this.#count++;
      return;
    }
    this.#options.enter();
    callback();
  }

  /** Runs `callback` when `phase` next begins. */
  defer(phase: Phase, callback: Callback): void {
    if (this.#isClosed) return;
    this.#ready[phase].push(callback);
    this.#count++;
    this.#scheduleNext();
  }

  /** If the process was waiting, either its overdue timers or its I/O can come first. */
  resume(): void {
    this.isPaused = false;
    const { poll, timers } = this.#ready;
    if (this.#count === poll.length + timers.length)
      this.#position = drawBelow(this.#seed, this.#options.world.nowUs, 2) === 0 ? CLOSE : TIMERS;
    this.#beganIn &&= 0;
    this.#scheduleNext();
  }

  /** Drops all callbacks, including later ones. */
  close(): void {
    this.#isClosed = true;
    for (const phase of TURN) this.#ready[phase].length = 0;
    this.#batch = [];
    this.#count = 0;
  }

  #begin(position: number): void {
    this.#position = position;
    this.#beganIn = this.#options.world.eventCount;
  }

  #belongsToPhase(phase: Phase, causedIn: number): boolean {
    if (this.isPaused || TURN[this.#position] !== phase) return false;
    return causedIn < (this.#beganIn ?? 0) && this.#ready[phase].length === 0;
  }

  #scheduleNext(): void {
    if (this.#isScheduled || this.isPaused || this.#count === 0) return;
    this.#isScheduled = true;
    const { label, world } = this.#options;
    world.post(world.nowUs + this.#delayUs(), label, this.#runNext, null);
  }

  #delayUs(): number {
    if (this.#batch.length > 0) return 0;
    if (this.#ready.check.length === 0) return 1;
    const draw = 2 * this.#options.world.nowUs;
    const isSlow = this.#position >= CHECK && drawBelow(this.#seed, draw, SLOW_TURN.oneIn) === 0;
    const spreadUs = isSlow ? SLOW_TURN.spreadUs : TURN_US.spread;
    return TURN_US.least + drawBelow(this.#seed, draw + 1, spreadUs);
  }

  readonly #runNext = (): void => {
    this.#isScheduled = false;
    if (this.isPaused || this.#count === 0) return;
    while (this.#batch.length === 0) {
      const isRepeated = this.#position === AFTER_POLL && this.#ready.pending.length > 0;
      this.#begin(isRepeated ? AFTER_POLL : (this.#position + 1) % TURN.length);
      const callbacks = this.#ready[TURN[this.#position] as Phase].splice(0);
      // libuv keeps closing handles on a stack.
      this.#batch = this.#position === CLOSE ? callbacks : callbacks.reverse();
    }
    const callback = this.#batch.pop() as Callback;
    this.#count--;
    this.#scheduleNext();
    this.#options.enter();
    callback();
  };
}
