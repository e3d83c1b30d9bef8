import { type ChildProcess, fork } from "node:child_process";
import type { Plan } from "../../core/plans/plan.ts";
import { trialResults } from "../../drivers/drivers.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { runPath } from "../../run/folder/run-folder.ts";
import {
  type ClusterJob,
  type ClusterObservers,
  type ClusterRun,
  type ClusterRunner,
  unfinishedRun,
} from "./cluster-run.ts";
import type { Observation } from "./observe.ts";

export type RunRequest =
  | { readonly kind: "run"; readonly job: ClusterJob; readonly trials: [string, unknown][] }
  | { readonly kind: "check"; readonly job: ClusterJob; readonly cause: string }
  | { readonly kind: "interrupt" };

export type RunResponse =
  | { readonly kind: "stopped"; readonly observation: Observation }
  | { readonly kind: "checked"; readonly run: ClusterRun };

/** Each step of a run has its own timeout. This one ends a process that a client has blocked. */
const OVERTIME_MS = 400_000;
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** A simulation that is this much slower than real time has probably hung. */
const SLOWEST_SIMULATION = 20;
/** A run has much warm code and little hot code. Later versions of V8 have a cheap compiler for that, and lack this flag. */
const LATER_OPTIMIZATION = process.version.startsWith("v20.") ? ["--interrupt-budget=300000"] : [];
/** Each checker of each group gets the whole timeout. */
const CHECKERS_PER_GROUP = 3;

/**
 * Runs jobs in child processes. A checker blocks its process, which would stall the clients of the next run. Processes
 * are reused, because V8 has optimized them.
 */
export class RunProcesses {
  readonly #all = new Set<ChildProcess>();
  readonly #idle = new Set<ChildProcess>();
  readonly #seedTimeoutMs: number | undefined;

  /** @param seedTimeoutMs the real time for one simulated run. Default: it follows from the plan. */
  constructor(seedTimeoutMs?: number) {
    this.#seedTimeoutMs = seedTimeoutMs;
  }

  /** If the process of a run dies, another one checks what it had recorded. */
  readonly run: ClusterRunner = async (job, observers) => {
    const run = await this.#request({ kind: "run", job, trials: [...trialResults] }, observers);
    if (typeof run !== "string") return run;
    const remains = await this.#request({ kind: "check", job, cause: run }, observers);
    if (typeof remains !== "string") return remains;
    return unfinishedRun(`${run} Its history in ${runPath(job.out, job.plan)} was not checked.`);
  };

  /** @returns how the process ended, if it did. */
  #request(
    first: RunRequest & { job: ClusterJob },
    { interrupt, onStopped }: ClusterObservers,
  ): Promise<ClusterRun | string> {
    const [child = this.#start()] = this.#idle;
    this.#idle.delete(child);
    // An error means that the process has exited, which `onExit` reports.
    const send = (request: RunRequest) => child.send(request, () => {});
    const onInterrupt = () => send({ kind: "interrupt" });
    const { checkMs, runMs } = timeLimitsOf(first.job.plan, this.#seedTimeoutMs);
    const killAfter = (ms: number): AbortSignal => {
      const signal = AbortSignal.timeout(Math.min(Math.ceil(ms), LONGEST_TIMER_MS));
      signal.onabort = () => child.kill("SIGKILL");
      return signal;
    };
    let overtime = killAfter(first.kind === "run" ? runMs : checkMs);
    return new Promise((resolve) => {
      const end = (run: ClusterRun | string): void => {
        child.off("message", onMessage).off("exit", onExit);
        interrupt.removeEventListener("abort", onInterrupt);
        overtime.onabort = null;
        resolve(run);
      };
      const onExit = (code: number | null, signal: string | null) =>
        end(
          `The process of the run ${overtime.aborted ? "hung" : "exited"} (${signal ?? `exit code ${code}`}).`,
        );
      const onMessage = (response: RunResponse) => {
        if (response.kind === "checked") {
          this.#idle.add(child);
          return end(response.run);
        }
        overtime.onabort = null;
        overtime = killAfter(checkMs);
        onStopped?.(response.observation);
      };
      child.on("message", onMessage).on("exit", onExit);
      interrupt.addEventListener("abort", onInterrupt);
      send(first);
    });
  }

  close(): void {
    for (const child of this.#all) if (child.connected) child.disconnect();
  }

  #start(): ChildProcess {
    const child = fork(compiledEntry("harness/cli/hunt/cluster-run-main.js"), {
      // What a configuration prints must not end up in the output of --json.
      stdio: ["ignore", 2, 2, "ipc"],
      // Most objects live for one request, and the servers need the other cores.
      execArgv: [
        "--min-semi-space-size=16",
        "--initial-old-space-size=256",
        "--single-threaded-gc",
        ...LATER_OPTIMIZATION,
      ],
      // Ctrl-C in a terminal would also end the tools with which the run heals its faults.
      detached: true,
    });
    this.#all.add(child);
    return child.on("exit", () => this.#idle.delete(child));
  }
}

function timeLimitsOf(plan: Plan, seedTimeoutMs: number | undefined) {
  const { audit, checkerTimeoutMs, driver, groups, nodes, timeLimitMs } = plan;
  const plannedMs = timeLimitMs + nodes.length * (audit?.timeoutMs ?? 0);
  return {
    runMs:
      driver === "sim"
        ? (seedTimeoutMs ?? SLOWEST_SIMULATION * plannedMs + OVERTIME_MS)
        : plannedMs + OVERTIME_MS,
    checkMs: CHECKERS_PER_GROUP * (groups?.length ?? 1) * checkerTimeoutMs + OVERTIME_MS,
  };
}
