import { hasHeapFor, largerHeapHint } from "../../../core/heap.ts";
import type { CheckBudget } from "../../../core/verdicts/checker.ts";
import { Deadline, TIMED_OUT } from "../../limits.ts";

const MB = 2 ** 20;
/** The clock and the heap are read once in this many steps, which take a few milliseconds. */
const STEPS_PER_READING = 50_000;
/** Between two readings, a search allocates less than this. */
const HEADROOM_BYTES = 8 * MB;

/**
 * A limit on work. The outermost budget ends with the checker's time or memory. The budgets within it also count steps, so that
 * a history gets the same result on every machine that finishes in time.
 */
export class WorkBudget {
  readonly #outer: WorkBudget | Limits;
  #left: number;

  private constructor(outer: WorkBudget | Limits, steps: number) {
    this.#outer = outer;
    this.#left = steps;
  }

  static of({ timeoutMs }: Pick<CheckBudget, "timeoutMs">): WorkBudget {
    return new WorkBudget(new Limits(timeoutMs), Infinity);
  }

  /** Why the time or the memory is used up, as a clause. Null if neither is. */
  get obstacle(): string | null {
    return this.#outer.obstacle;
  }

  has(steps: number): boolean {
    return steps <= this.#left && this.#outer.has(steps);
  }

  /** A new outermost budget with `1 / shares` of the time that is left. */
  share(shares: number): WorkBudget {
    return this.#outer.share(shares);
  }

  /** A part of this budget. */
  atMost(steps: number): WorkBudget {
    return new WorkBudget(this, steps);
  }

  /**
   * Takes these steps from the budget. False, and nothing is taken, if the budget has fewer.
   * @param bytes the heap that the steps need.
   */
  spend(steps: number, bytes = 0): boolean {
    if (steps > this.#left || !this.#outer.spend(steps, bytes)) return false;
    this.#left -= steps;
    return true;
  }
}

class Limits {
  obstacle: string | null = null;
  readonly #deadline: Deadline;
  #unread = 0;

  constructor(timeoutMs: number) {
    this.#deadline = new Deadline(timeoutMs);
  }

  share(shares: number): WorkBudget {
    return WorkBudget.of({ timeoutMs: this.#deadline.leftMs / shares });
  }

  has(): boolean {
    return this.obstacle === null;
  }

  spend(steps: number, bytes: number): boolean {
    this.#unread += steps;
    if (this.obstacle === null && this.#unread >= STEPS_PER_READING) {
      this.#unread = 0;
      if (this.#deadline.leftMs === 0) this.obstacle = TIMED_OUT;
      else if (!hasHeapFor(bytes + HEADROOM_BYTES))
        this.obstacle = `the heap is full. ${largerHeapHint(bytes).slice(0, -1)}`;
    }
    return this.obstacle === null;
  }
}
