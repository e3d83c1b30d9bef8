import { z } from "zod";
import { FaultlineError, messageOf } from "../../core/errors.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { type Plan, planSchema } from "../../core/plans/plan.ts";
import type { Cancel, Clock } from "../../core/time/clock.ts";
import {
  errorResponse,
  startHuntWorker,
  type WorkerResponse,
} from "../../hunt/independent-seeds/hunt-worker.ts";
import { withinSeedLimit } from "../../hunt/independent-seeds/seed-limit.ts";
import { WorkerPool } from "../../hunt/independent-seeds/worker-pool.ts";
import { lostRun } from "../../hunt/run-summary.ts";
import { assertSameVersion } from "./job-queue.ts";

const jobSchema = z.object({
  hunt: z.string(),
  seedTimeoutMs: z.number().optional(),
  plan: z.looseObject({ versions: z.looseObject({ faultline: z.string() }) }),
});

/** The processes of a hunt are stopped after this long without a seed. */
const IDLE_MS = 30_000;

interface Hunt {
  readonly workers: WorkerPool;
  runningCount: number;
  cancelClose: Cancel;
}

/** Simulates the seeds that hunts queue in Redis. Each hunt gets its own processes, which load its configuration again. */
export class SeedProcessor {
  readonly #clock: Clock;
  readonly #printStatus: (message: string) => void;
  readonly #hunts = new Map<string, Hunt>();
  #isClosed = false;

  constructor(clock: Clock, printStatus: (message: string) => void) {
    this.#clock = clock;
    this.#printStatus = printStatus;
  }

  /** @throws Error if the processor is closed during the run, so that the seed returns to the queue. */
  async run(data: unknown): Promise<WorkerResponse> {
    try {
      const job = jobSchema.parse(data);
      assertSameVersion(job.plan.versions.faultline);
      return await this.#simulate(job.hunt, planSchema.parse(job.plan), job.seedTimeoutMs);
    } catch (thrown) {
      if (this.#isClosed) throw new Error("the worker was stopped");
      if (thrown instanceof FaultlineError) return errorResponse(thrown);
      return lostRun(messageOf(thrown));
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const id of this.#hunts.keys()) this.#end(id);
  }

  async #simulate(id: string, plan: Plan, limitMs?: number): Promise<WorkerResponse> {
    if (this.#isClosed) throw new Error("closed");
    const hunt = this.#hunts.get(id) ?? this.#begin(id, plan);
    hunt.cancelClose();
    hunt.runningCount++;
    const worker = hunt.workers.take();
    try {
      return await withinSeedLimit(worker.run(plan), worker, this.#clock, limitMs);
    } finally {
      worker.stop();
      const idleNs = this.#clock.now() + IDLE_MS * NS_PER_MS;
      if (--hunt.runningCount === 0 && !this.#isClosed)
        hunt.cancelClose = this.#clock.schedule(idleNs, () => this.#end(id));
    }
  }

  #begin(id: string, { system }: Plan): Hunt {
    this.#printStatus(`started: seeds of a hunt for ${system}`);
    const workers = new WorkerPool(1, startHuntWorker);
    const hunt = { workers, runningCount: 0, cancelClose: () => {} };
    this.#hunts.set(id, hunt);
    return hunt;
  }

  #end(id: string): void {
    this.#hunts.get(id)?.cancelClose();
    this.#hunts.get(id)?.workers.close();
    this.#hunts.delete(id);
  }
}
