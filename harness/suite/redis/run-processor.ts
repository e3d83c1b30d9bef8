import { randomUUID } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { Redis } from "ioredis";
import { z } from "zod";
import { storedPlanSchema } from "../../compat/chains.ts";
import { type ClusterRun, unfinishedRun } from "../../hunt/cluster/cluster-run.ts";
import type { Pruner } from "../../hunt/cluster/pruning.ts";
import { RunProcesses } from "../../hunt/cluster/run-processes.ts";
import { coveredSitesSchema } from "../../hunt/code-coverage/covered-sites.ts";
import { assertSameVersion } from "./job-queue.ts";
import { runKeys } from "./run-queue.ts";
import { POLL_MS } from "./seed-queue.ts";

const jobSchema = z.object({
  plan: z.looseObject({ versions: z.looseObject({ faultline: z.string() }) }),
  prune: z.boolean().optional(),
  covered: coveredSitesSchema.optional(),
  context: z.string().optional(),
  registry: z.string().optional(),
});

/** A hunt that is still running fetches and deletes a result within seconds. */
const KEEP_RESULT_S = 600;
/** Reaches `nodes/n1/stderr.log`, but not the nodes' data folders. */
const FOLDER_DEPTH = 2;

interface RunWorker {
  readonly store: Redis;
  readonly out: string;
  readonly pruner: Pruner;
  readonly interrupt: AbortSignal;
  readonly printStatus: (message: string) => void;
}

/**
 * Executes one run of a hunt on real nodes. Stores its result in Redis, with its folder unless it simply passed.
 * @throws Error if the worker is stopped during the run, so that the run returns to the queue.
 */
export async function processRun(jobId: string, data: unknown, worker: RunWorker): Promise<void> {
  const { store } = worker;
  const keys = runKeys(jobId);
  if (!(await store.exists(keys.lease))) return;
  const unwanted = new AbortController();
  const timer = setInterval(async () => {
    if ((await store.exists(keys.lease).catch(() => null)) === 0) unwanted.abort();
  }, POLL_MS);
  const interrupt = AbortSignal.any([worker.interrupt, unwanted.signal]);
  const run = await execute(data, { ...worker, interrupt }).catch(unfinishedRun);
  clearInterval(timer);
  const { folder, summary } = run;
  if (worker.interrupt.aborted && summary.valid !== false)
    throw new Error("the worker was stopped");
  worker.printStatus(`finished: ${folder ?? summary.reason}`);
  // One transaction, because a worker that was presumed dead can finish the same run.
  const writes = store.multi().del(keys.files);
  if (folder !== null && (summary.valid !== true || summary.known?.length))
    for await (const name of filesIn(folder))
      writes.hset(keys.files, name, await promisify(gzip)(await readFile(join(folder, name))));
  writes.expire(keys.files, KEEP_RESULT_S);
  await writes.set(keys.result, JSON.stringify(run), "EX", KEEP_RESULT_S).exec();
  if (jobSchema.safeParse(data).data?.prune) worker.pruner.add(run);
}

async function execute(
  data: unknown,
  { interrupt, out, printStatus }: RunWorker,
): Promise<ClusterRun> {
  interrupt.throwIfAborted();
  const job = jobSchema.parse(data);
  assertSameVersion(job.plan.versions.faultline);
  const plan = storedPlanSchema.parse(job.plan);
  printStatus(`started: seed ${plan.seed} of a hunt for ${plan.system} on ${plan.driver}`);
  // A new process loads the configuration again, and a new folder keeps two attempts apart.
  const processes = new RunProcesses();
  return processes
    .run({ ...job, plan, out: join(out, "hunt-runs", randomUUID()) }, { interrupt })
    .finally(() => processes.close());
}

async function* filesIn(root: string, folders: readonly string[] = []): AsyncGenerator<string> {
  for (const entry of await readdir(join(root, ...folders), { withFileTypes: true })) {
    const path = [...folders, entry.name];
    if (entry.isFile()) yield path.join("/");
    else if (entry.isDirectory() && folders.length < FOLDER_DEPTH) yield* filesIn(root, path);
  }
}
