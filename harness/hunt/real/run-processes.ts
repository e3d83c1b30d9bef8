import { type ChildProcess, fork } from "node:child_process";
import { compiledEntry } from "../../node/compiled-entry.ts";
import type { Observation } from "./observe.ts";
import { type RealJob, type RealRun, type RealRunner, unfinishedRun } from "./real-run.ts";

export type RunRequest =
  | { readonly kind: "run"; readonly job: RealJob }
  | { readonly kind: "interrupt" };

export type RunResponse =
  | { readonly kind: "stopped"; readonly observation: Observation }
  | { readonly kind: "checked"; readonly run: RealRun };

/** Each step of a run has its own timeout. This one ends a process that a client has blocked. */
const OVERTIME_MS = 400_000;

/**
 * Runs jobs in child processes. A checker blocks its process, which would stall the clients of the next run. Processes
 * are reused, because V8 has optimized them.
 */
export class RunProcesses {
  readonly #all = new Set<ChildProcess>();
  readonly #idle = new Set<ChildProcess>();

  readonly run: RealRunner = (job, { interrupt, onStopped }) => {
    const [child = this.#start()] = this.#idle;
    this.#idle.delete(child);
    // An error means that the process has exited, which `onExit` reports.
    const send = (request: RunRequest) => child.send(request, () => {});
    const onInterrupt = () => send({ kind: "interrupt" });
    const overtime = AbortSignal.timeout(job.plan.timeLimitMs + OVERTIME_MS);
    overtime.onabort = () => child.kill("SIGKILL");
    return new Promise((resolve) => {
      const end = (run: RealRun): void => {
        child.off("message", onMessage).off("exit", onExit);
        interrupt.removeEventListener("abort", onInterrupt);
        overtime.onabort = null;
        resolve(run);
      };
      const onExit = (code: number | null, signal: string | null) =>
        end(unfinishedRun(`The process of the run exited (${signal ?? `exit code ${code}`})`));
      const onMessage = (response: RunResponse) => {
        if (response.kind === "stopped") return onStopped?.(response.observation);
        this.#idle.add(child);
        end(response.run);
      };
      child.on("message", onMessage).on("exit", onExit);
      interrupt.addEventListener("abort", onInterrupt);
      send({ kind: "run", job });
    });
  };

  close(): void {
    for (const child of this.#all) if (child.connected) child.disconnect();
  }

  #start(): ChildProcess {
    const child = fork(compiledEntry("harness/cli/hunt/real-run-main.js"), {
      // What a configuration prints must not end up in the output of --json.
      stdio: ["ignore", 2, 2, "ipc"],
      execArgv: [],
      // Ctrl-C in a terminal would also end the tools with which the run heals its faults.
      detached: true,
    });
    this.#all.add(child);
    return child.on("exit", () => this.#idle.delete(child));
  }
}
