import { fork } from "node:child_process";
import type { Plan } from "../core/plan.ts";
import { compiledEntry } from "../node/compiled-entry.ts";
import { WITHOUT_CERTIFICATES } from "../node/without-certificates.ts";
import type { HuntWorker } from "./hunt.ts";
import { runSummarySchema } from "./run-summary.ts";

/** Most allocations of a run are short-lived. With a larger young generation (in MB), fewer survive a GC. */
const YOUNG_SPACE = ["--min-semi-space-size=32", "--max-semi-space-size=32"];

/**
 * Starts a child process that simulates plans. It has its own heap, a crash loses only one run, and it exits with this
 * process.
 * @throws HarnessError if Faultline has not been built.
 */
export function startHuntWorker(): HuntWorker {
  const child = fork(compiledEntry("harness/hunt/hunt-worker-main.js"), {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
    env: { ...process.env, ...WITHOUT_CERTIFICATES },
    execArgv: YOUNG_SPACE,
  });
  const pending: Pending[] = [];
  const failAll = (error: Error): void => {
    for (const { reject } of pending.splice(0)) reject(error);
  };
  child.on("message", (response) => pending.shift()?.resolve(response));
  child.on("error", failAll);
  child.on("exit", (code, signal) =>
    failAll(new Error(`the simulator process exited (${signal ?? `exit code ${code}`})`)),
  );
  const request = (plan: Plan): Promise<unknown> =>
    new Promise((resolve, reject) => {
      pending.push({ resolve, reject });
      child.send(plan, (error) => {
        if (error) failAll(error);
      });
    });
  return {
    run: async (plan) => runSummarySchema.parse(await request(plan)),
    stop() {
      if (child.connected) child.disconnect();
      child.kill("SIGKILL");
    },
  };
}

/** A request that is waiting for its response. Responses arrive in request order. */
interface Pending {
  readonly resolve: (response: unknown) => void;
  readonly reject: (error: Error) => void;
}
