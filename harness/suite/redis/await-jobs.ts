import { messageOf } from "../../core/errors.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import {
  type JobAttempt,
  type JobFind,
  type JobResult,
  type JobRunner,
  jobResultSchema,
  withFinds,
} from "../../core/suites/job-result.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import { faultlineCommand } from "../../options/command-line.ts";

export type QueuedJobState =
  | { readonly is: "open" }
  | { readonly is: "done"; readonly result: unknown }
  | { readonly is: "failed"; readonly reason: string };

/** A remote job queue. Any call can fail or hang. */
export interface JobQueue {
  /** Adding the same job twice has no further effect. */
  add(job: JobAttempt): Promise<void>;
  /** Returns null if the queue does not know the job. */
  look(job: JobAttempt): Promise<QueuedJobState | null>;
  /** The violations that workers have reported so far. They count even if no worker completes the job. */
  finds?(job: JobAttempt): Promise<readonly JobFind[]>;
  /** Removes the job unless a worker has started it. */
  remove(job: JobAttempt): Promise<void>;
}

export interface AwaitOptions {
  readonly queue: JobQueue;
  readonly clock: Clock;
  /** The time budget of the suite run, counted from now. */
  readonly budgetMs: number;
  readonly printStatus: (message: string) => void;
}

const POLL_MS = 1_000;
const RESPONSE_TIMEOUT_MS = 5_000;
/** Long enough to outlast a Redis restart or failover. */
const SILENCE_MS = 60_000;

/**
 * Runs jobs by adding them to a queue and polling for their results. A job that the queue has lost is added again. A
 * job ends with an infrastructure error once both the budget and its own time limit have passed, or once the queue has
 * not responded for a minute.
 */
export function awaitJobs({ budgetMs, clock, queue, printStatus }: AwaitOptions): JobRunner {
  const startedNs = clock.now();
  let answeredNs = startedNs;
  let lastError: string | null = null;

  async function poll(job: JobAttempt, finds: Map<string, JobFind>): Promise<QueuedJobState> {
    try {
      const state = await withTimeout(clock, ensureQueued(queue, job));
      for (const find of queue.finds ? await withTimeout(clock, queue.finds(job)) : [])
        finds.set(JSON.stringify(find), find);
      answeredNs = clock.now();
      lastError = null;
      return state;
    } catch (thrown) {
      if (lastError === null) printStatus(`Redis error, jobs are waiting: ${messageOf(thrown)}`);
      lastError = messageOf(thrown);
      return { is: "open" };
    }
  }

  return async (job, abort) => {
    const untilNs = startedNs + (budgetMs + job.limitMs) * NS_PER_MS;
    const finds = new Map<string, JobFind>();
    const ending = (result: JobResult) => withFinds(result, [...finds.values()]);
    for (;;) {
      const state = await poll(job, finds);
      if (state.is === "done") return ending(resultOf(job, state.result));
      if (state.is === "failed") return ending(notCompleted(job, state.reason));
      const isSilent = lastError !== null && clock.now() - answeredNs >= SILENCE_MS * NS_PER_MS;
      if (abort.aborted || isSilent || clock.now() >= untilNs) {
        // A job that has started stays with its worker. Resuming the suite run collects its result.
        if (!isSilent) await withTimeout(clock, queue.remove(job)).catch(() => {});
        return ending(notCompleted(job, lastError ?? "the time budget ran out"));
      }
      await sleep(clock, POLL_MS, abort);
    }
  };
}

async function ensureQueued(queue: JobQueue, job: JobAttempt): Promise<QueuedJobState> {
  const found = await queue.look(job);
  if (found !== null) return found;
  await queue.add(job);
  return { is: "open" };
}

function withTimeout<T>(clock: Clock, request: Promise<T>): Promise<T> {
  return withDeadline(clock, RESPONSE_TIMEOUT_MS, request, () => {
    throw new Error(`no response within ${RESPONSE_TIMEOUT_MS / 1_000} s`);
  });
}

function resultOf(job: JobAttempt, result: unknown): JobResult {
  const { data, error } = jobResultSchema.safeParse(result);
  return data ?? notCompleted(job, `the job's result is malformed: ${error?.issues[0]?.message}`);
}

function notCompleted(job: JobAttempt, why: string): JobResult {
  return {
    outcome: "infrastructure",
    reason: `no worker completed the job: ${why}`,
    seed: job.seed,
    violation: null,
    runs: 0,
    ops: { invoked: 0, ok: 0, info: 0 },
    faultsVerified: 0,
    durationMs: 0,
    folder: null,
    reproduce: faultlineCommand(job.args),
  };
}
