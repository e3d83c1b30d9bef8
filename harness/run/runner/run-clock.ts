import type { TimeNs } from "../../core/ids.ts";
import type { Cancel, Clock } from "../../core/time/clock.ts";

/**
 * A run's clock, which stays at zero until the cluster is up. Startup time differs between drivers, so excluding it
 * lets a schedule that was recorded on one driver be replayed on another.
 */
export class RunClock implements Clock {
  readonly #clock: Clock;
  #beganNs: TimeNs | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Starts the clock. */
  begin(): void {
    this.#beganNs = this.#clock.now();
  }

  now(): TimeNs {
    return this.#beganNs === null ? 0 : this.#clock.now() - this.#beganNs;
  }

  /** Converts a time of the underlying clock to run time. Times before the start of the run become zero. */
  inRun(at: TimeNs): TimeNs {
    return this.#beganNs === null ? 0 : Math.max(0, at - this.#beganNs);
  }

  schedule(at: TimeNs, run: () => void): Cancel {
    return this.#clock.schedule((this.#beganNs ?? this.#clock.now()) + at, run);
  }
}
