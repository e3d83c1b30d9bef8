/** Time and memory limits of a check. */
export interface Limits {
  /** Default: 60 000. */
  readonly timeoutMs?: number;
  /** Limit for the search tables; the history itself is not counted. Default: 1024. */
  readonly memoryMb?: number;
  /** Called about four times a second during a search. */
  readonly onProgress?: (progress: Progress) => void;
  /** A monotonic clock, in milliseconds. Default: `performance.now`. */
  readonly now?: () => number;
}

export interface Progress {
  readonly partition: unknown;
  /** The largest number of operations that the search has linearized so far, out of `total`. */
  readonly placed: number;
  readonly total: number;
  readonly configurations: number;
  readonly elapsedMs: number;
}

export type Shortage = "time" | "memory";

const PROGRESS_INTERVAL_MS = 250;

/** Thrown to abort a pass over the history at the deadline. */
class OutOfTime extends Error {}

/** Runs a pass over the history. Returns its result, or null if the deadline aborted it. */
export function inTime<T>(pass: () => T): T | null {
  try {
    return pass();
  } catch (error) {
    if (error instanceof OutOfTime) return null;
    throw error;
  }
}

/** Tracks the time and memory limits of one check. All its partitions share one clock. */
export class Budget {
  readonly now: () => number;
  readonly startedAt: number;
  readonly deadline: number;
  readonly memoryBytes: number;
  readonly #onProgress: ((progress: Progress) => void) | undefined;
  #reportedAt: number;

  constructor({ timeoutMs = 60_000, memoryMb = 1024, onProgress, now }: Limits) {
    this.now = now ?? (() => performance.now());
    this.startedAt = this.now();
    this.deadline = this.startedAt + timeoutMs;
    this.memoryBytes = memoryMb * 1024 * 1024;
    this.#onProgress = onProgress;
    this.#reportedAt = this.startedAt;
  }

  get elapsedMs(): number {
    return this.now() - this.startedAt;
  }

  get remainingMs(): number {
    return Math.max(0, this.deadline - this.now());
  }

  /** Call this periodically in long passes over the history. @throws OutOfTime */
  readonly checkDeadline = (): void => {
    if (this.now() > this.deadline) throw new OutOfTime();
  };

  /** The deadline for a task that gets `1 / shares` of the remaining time. */
  deadlineOfShare(shares: number): number {
    const now = this.now();
    return now + Math.max(0, this.deadline - now) / shares;
  }

  reportProgress(progress: Omit<Progress, "elapsedMs">): void {
    if (!this.#onProgress) return;
    const now = this.now();
    if (now - this.#reportedAt < PROGRESS_INTERVAL_MS) return;
    this.#reportedAt = now;
    this.#onProgress({ ...progress, elapsedMs: now - this.startedAt });
  }
}
