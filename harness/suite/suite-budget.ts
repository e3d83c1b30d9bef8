import { NS_PER_MS } from "../core/ids.ts";
import type { Clock } from "../core/time/clock.ts";
import { neededMs } from "./estimate.ts";
import type { Task } from "./order.ts";

/** Running jobs can exceed the budget by this fraction of it, up to the maximum below. */
const OVERTIME_SHARE = 0.1;
const MAX_OVERTIME_MS = 60_000;

/** The wall-clock time budget of a suite run. */
export class SuiteBudget {
  readonly #clock: Clock;
  readonly #startedNs: number;
  readonly #budgetMs: number;
  readonly #spentBeforeMs: number;

  /** `spentBeforeMs` is the time that the suite run used before it was resumed. */
  constructor(clock: Clock, budgetMs: number, spentBeforeMs: number) {
    this.#clock = clock;
    this.#startedNs = clock.now();
    this.#budgetMs = budgetMs;
    this.#spentBeforeMs = spentBeforeMs;
  }

  elapsedMs(): number {
    return this.#spentBeforeMs + (this.#clock.now() - this.#startedNs) / NS_PER_MS;
  }

  hasRoomFor(durationMs: number): boolean {
    return this.elapsedMs() + durationMs <= this.#budgetMs;
  }

  /** Whether to start a task. Canaries ignore their estimate, or one slow miss would exclude them for good. */
  fits(task: Task): boolean {
    return task.why === "canary"
      ? this.elapsedMs() < this.#budgetMs
      : this.hasRoomFor(neededMs(task));
  }

  /** The time left for running jobs, including overtime. */
  leftMs(): number {
    const overtimeMs = Math.min(MAX_OVERTIME_MS, OVERTIME_SHARE * this.#budgetMs);
    return Math.max(0, this.#budgetMs + overtimeMs - this.elapsedMs());
  }
}
