import type { NodeClock } from "../../node/program.ts";
import type { World } from "./world.ts";

const US_PER_MS = 1_000;
const ONE_MILLION = 1_000_000;

/** The clocks of one node: a monotonic clock that runs at its own rate, and a wall clock that can be skewed. */
export class SimClock implements NodeClock {
  readonly #world: World;
  readonly #monotonicPpm: number;
  #startUs = 0;
  #offsetMs = 0;
  #driftPpm = 0;
  #driftSinceUs = 0;

  /** The monotonic clock permanently gains `monotonicPpm` microseconds per second. */
  constructor(world: World, monotonicPpm: number) {
    this.#world = world;
    this.#monotonicPpm = monotonicPpm;
  }

  monotonic(): number {
    const elapsedUs = this.#world.nowUs - this.#startUs;
    const gainedUs = Math.floor((elapsedUs * this.#monotonicPpm) / ONE_MILLION);
    return Math.floor((elapsedUs + gainedUs) / US_PER_MS);
  }

  /** Converts a duration on the monotonic clock, which timers use, to simulation time. */
  rightUs(shownUs: number): number {
    if (this.#monotonicPpm === 0) return shownUs;
    return Math.ceil((shownUs * ONE_MILLION) / (ONE_MILLION + this.#monotonicPpm));
  }

  realtime(): number {
    const driftUs = this.#world.nowUs - this.#driftSinceUs;
    const gainedMs = Math.floor((driftUs * this.#driftPpm) / (US_PER_MS * ONE_MILLION));
    return (
      this.#world.startMs + Math.floor(this.#world.nowUs / US_PER_MS) + this.#offsetMs + gainedMs
    );
  }

  /** Resets the monotonic clock for a new incarnation. The wall clock keeps its skew. */
  restart(): void {
    this.#startUs = this.#world.nowUs;
  }

  /** Sets the wall clock `offsetMs` from the true time, after which it gains `driftPpm` microseconds per second. */
  skew(offsetMs: number, driftPpm: number): void {
    this.#offsetMs = offsetMs;
    this.#driftPpm = driftPpm;
    this.#driftSinceUs = this.#world.nowUs;
  }
}
