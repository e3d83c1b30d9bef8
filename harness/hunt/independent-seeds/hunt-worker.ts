import { fork } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { z } from "zod";
import { type FaultlineError, HarnessError, UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { WITHOUT_CERTIFICATES } from "../../node/without-certificates.ts";
import { sharedWorkVariable } from "../../simulator/engines.ts";
import { type Activity, watchActivity } from "../../simulator/simulator.ts";
import { type RunSummary, runSummarySchema } from "../run-summary.ts";
import type { Subject } from "../subject.ts";
import type { HuntWorker } from "./hunt.ts";
import {
  type CandidateResult,
  candidateResultSchema,
  simulateCandidate,
} from "./shrink/candidate.ts";
import { simulateAndSummarize } from "./simulate-and-summarize.ts";

const errorSchema = z.object({
  exitCode: z.number(),
  message: z.string(),
  hint: z.string().optional(),
});
const responseSchema = z.union([runSummarySchema, z.object({ error: errorSchema })]);
export type WorkerResponse = z.infer<typeof responseSchema> | CandidateResult;

export type WorkerRequest =
  | { readonly kind: "seed"; readonly plan: Plan }
  | { readonly kind: "candidate"; readonly plan: Plan; readonly fingerprint: string };

/** A worker that also simulates the candidates of a shrink search. */
export interface SimWorker extends HuntWorker {
  runCandidate(plan: Plan, fingerprint: string): Promise<CandidateResult>;
}

/** Most allocations of a run are short-lived. With a larger young generation (in MB), fewer survive a GC. */
const YOUNG_SPACE = ["--min-semi-space-size=32", "--max-semi-space-size=32"];

/**
 * Starts a child process that simulates plans. It has its own heap, a crash loses only one run, and it exits with this
 * process.
 * @throws HarnessError if Faultline has not been built.
 */
export function startHuntWorker(): SimWorker {
  const child = fork(compiledEntry("harness/cli/hunt/hunt-worker-main.js"), {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
    env: { ...process.env, ...WITHOUT_CERTIFICATES, ...sharedWorkVariable() },
    execArgv: YOUNG_SPACE,
  });
  const pending: Pending[] = [];
  const failAll = (error: Error): void => {
    for (const { reject } of pending.splice(0)) reject(error);
  };
  let activity: Activity | undefined;
  child.on("message", (message: WorkerResponse | { activity: Activity }) => {
    if ("activity" in message) activity = message.activity;
    else pending.shift()?.resolve(message);
  });
  child.on("error", failAll);
  child.on("exit", (code, signal) =>
    failAll(new Error(`the simulator process exited (${signal ?? `exit code ${code}`})`)),
  );
  const send = (request: WorkerRequest): Promise<unknown> =>
    new Promise((resolve, reject) => {
      pending.push({ resolve, reject });
      child.send(request, (error) => {
        if (error) failAll(error);
      });
    });
  return {
    activity: () => activity,
    run: async (plan) => summaryIn(await send({ kind: "seed", plan })),
    runCandidate: async (plan, fingerprint) =>
      candidateResultSchema.parse(await send({ kind: "candidate", plan, fingerprint })),
    stop() {
      if (child.connected) child.disconnect();
      child.kill("SIGKILL");
    },
  };
}

/** The response for an error that ends the hunt. */
export function errorResponse({ exitCode, hint, message }: FaultlineError): WorkerResponse {
  return { error: { exitCode, message, hint } };
}

/** The summary in a worker's response to a seed. @throws the error that the response holds instead. */
export function summaryIn(received: unknown): RunSummary {
  const response = responseSchema.parse(received);
  if (!("error" in response)) return response;
  const { exitCode, hint, message } = response.error;
  throw new (exitCode === 254 ? UsageError : HarnessError)(message, hint ? { hint } : {});
}

/** Simulates plans in this process, one at a time, for definitions that a child process cannot load. */
export function inProcessWorker(subject: Subject): SimWorker {
  let last: Promise<unknown> = Promise.resolve();
  let isStopped = false;
  let activity: Activity | undefined;
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const run = last.then(async () => {
      // A short run never leaves the microtask queue, so timers and Ctrl-C need a turn between runs.
      await setImmediate();
      if (isStopped) throw new Error("the hunt has stopped");
      watchActivity((latest) => {
        activity = latest;
      });
      return work();
    });
    last = run.catch(() => {});
    return run;
  };
  return {
    activity: () => activity,
    run: (plan) => inTurn(() => simulateAndSummarize(plan, subject)),
    runCandidate: (plan, fingerprint) =>
      inTurn(() => simulateCandidate(plan, fingerprint, { subject })),
    stop() {
      isStopped = true;
    },
  };
}

/** A request that is waiting for its response. Responses arrive in request order. */
interface Pending {
  readonly resolve: (response: unknown) => void;
  readonly reject: (error: Error) => void;
}
