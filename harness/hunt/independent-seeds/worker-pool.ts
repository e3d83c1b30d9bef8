import type { Plan } from "../../core/plans/plan.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import type { Activity } from "../../simulator/simulator.ts";
import { isInThisProcess, type Subject } from "../subject.ts";
import type { HuntOptions } from "./hunt.ts";
import { inProcessWorker, type SimWorker, startHuntWorker } from "./hunt-worker.ts";
import { withinSeedLimit } from "./seed-limit.ts";
import { type CandidateResult, type CandidateRunner, REJECTED } from "./shrink/candidate.ts";

/** Calls `use` with simulator processes for this subject, and stops them afterward. */
export async function withWorkers<T>(
  {
    jobs,
    seedTimeoutMs,
    subject,
  }: Pick<HuntOptions, "jobs" | "seedTimeoutMs"> & { readonly subject: Subject },
  use: (workers: WorkerPool) => Promise<T>,
): Promise<T> {
  const workers = isInThisProcess(subject)
    ? new WorkerPool(1, () => inProcessWorker(subject), seedTimeoutMs)
    : new WorkerPool(jobs, startHuntWorker, seedTimeoutMs);
  try {
    return await use(workers);
  } finally {
    workers.close();
  }
}

/**
 * Keeps workers alive from a search to the shrinking after it, and on to the next search. A new process needs seconds
 * of CPU time until V8 has optimized the simulator.
 */
export class WorkerPool implements CandidateRunner {
  readonly size: number;
  readonly #start: () => SimWorker;
  readonly #limitMs: number | undefined;
  readonly #clock = createRealClock();
  readonly #all = new Set<SimWorker>();
  readonly #idle: SimWorker[] = [];
  /** Candidates that wait for a worker. */
  readonly #waiting: (() => Promise<void>)[] = [];
  #runningCount = 0;

  constructor(size: number, start: () => SimWorker, limitMs?: number) {
    this.#limitMs = limitMs;
    this.size = size;
    this.#start = start;
  }

  /** Twice the workers, so that one slow candidate does not leave the others idle. */
  get lookahead(): number {
    return this.size === 1 ? 1 : 2 * this.size;
  }

  /** What the first worker is doing. */
  get activity(): Activity | undefined {
    return [...this.#all][0]?.activity?.();
  }

  /** A worker whose `stop` returns it to the pool, unless it is busy or has failed. */
  take(): SimWorker {
    const worker = this.#idle.pop() ?? this.#start();
    this.#all.add(worker);
    let unanswered = 0;
    let isReturned = false;
    const tracked = async <T>(request: Promise<T>): Promise<T> => {
      unanswered++;
      const response = await request;
      unanswered--;
      return response;
    };
    return {
      activity: () => worker.activity?.(),
      run: (plan) => tracked(worker.run(plan)),
      runCandidate: (plan, fingerprint) => tracked(worker.runCandidate(plan, fingerprint)),
      stop: () => {
        if (isReturned) return;
        isReturned = true;
        if (unanswered === 0) this.#idle.push(worker);
        else if (this.#all.delete(worker)) worker.stop();
      },
    };
  }

  run(plan: Plan, fingerprint: string, unneeded: AbortSignal): Promise<CandidateResult> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(() =>
        this.#runCandidate(plan, fingerprint, unneeded).then(resolve, reject),
      );
      if (this.#runningCount < this.size) void this.#runWaiting();
    });
  }

  close(): void {
    for (const worker of this.#all) worker.stop();
    this.#all.clear();
    this.#idle.length = 0;
  }

  async #runWaiting(): Promise<void> {
    this.#runningCount++;
    for (let next = this.#waiting.shift(); next; next = this.#waiting.shift()) await next();
    this.#runningCount--;
  }

  /** A candidate that ends two workers is rejected. */
  async #runCandidate(
    plan: Plan,
    fingerprint: string,
    unneeded: AbortSignal,
  ): Promise<CandidateResult> {
    for (let tries = 0; tries < 2 && !unneeded.aborted; tries++) {
      const worker = this.take();
      const running = worker.runCandidate(plan, fingerprint);
      const result = await withinSeedLimit(running, worker, this.#clock, this.#limitMs).catch(
        () => null,
      );
      worker.stop();
      if (result !== null) return result;
    }
    return REJECTED;
  }
}
