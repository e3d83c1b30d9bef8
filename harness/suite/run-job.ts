import { type ChildProcess, fork } from "node:child_process";
import { realpathSync } from "node:fs";
import { join, relative } from "node:path";
import { makeFolder } from "../core/files/files.ts";
import {
  type JobAttempt,
  type JobFind,
  type JobRunner,
  withFinds,
} from "../core/suites/job-result.ts";
import { compiledEntry } from "../node/compiled-entry.ts";
import { copyStores, huntResultOf } from "./hunt-job.ts";
import { RecordedFinds } from "./recorded-finds.ts";
import { type JobExit, resultOf } from "./result-of.ts";

/** Number of characters kept from the end of a job's stderr, to explain a failure. */
const TAIL_CHARS = 4_000;
/** Node.js fires a timer with a longer delay immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** Time for an interrupted job to heal its faults and check its history. */
const GRACE_MS = 30_000;
/** Time to check a run whose process died. */
const CHECK_MS = 120_000;
const POLL_MS = 1_000;

/**
 * Runs each job in a separate process, with its own folder under the suite folder `root`. A job that crashes, hangs or
 * runs out of memory therefore affects no other job. `config` is the file that defines the user's systems. The child
 * process exits whenever this process does, even after a kill.
 * @param onFinds receives the violations so far, repeatedly while a job runs.
 */
export function childProcessRunner(
  root: string,
  config: string,
  onFinds?: (finds: readonly JobFind[]) => void,
): JobRunner {
  return async (job, abort) => {
    const out = join(root, folderOf(job));
    makeFolder(out);
    const isHunt = job.args[0] === "hunt";
    if (isHunt) copyStores(storesOf(root, job.cell), join(out, "hunts"));
    // A resumed suite run starts with the first attempt again, although the retry may have found a violation.
    const retry = job.attempt === 1 ? [join(root, folderOf({ ...job, attempt: 2 }))] : [];
    const recorded = new RecordedFinds(root, [out, ...retry], job);
    const poll = onFinds && setInterval(() => reportFinds(recorded, onFinds), POLL_MS);
    const startedMs = performance.now();
    const ended = await runToEnd(
      [...job.args, "--config", config, "--out", out],
      job.limitMs,
      abort,
    );
    const durationMs = Math.round(performance.now() - startedMs);
    clearInterval(poll);
    const printed = resultOf(job, { ...ended, durationMs, folder: latestIn(out, root) });
    if (isHunt) copyStores(join(out, "hunts"), storesOf(root, job.cell));
    for (const folder of recorded.read())
      if (!abort.aborted)
        recorded.add(folder, (await runToEnd(["check", folder], CHECK_MS, abort)).stdout);
    if (onFinds) reportFinds(recorded, onFinds);
    const [unchecked] = recorded.read();
    const result = withFinds(isHunt ? huntResultOf(ended, printed, root) : printed, recorded.finds);
    if (unchecked === undefined || result.outcome === "violation") return result;
    // This history may have a violation, so no retry may pass the job.
    const reason = `the run ${unchecked} has no verdict, and could not be checked; ${result.reason}`;
    return { ...result, outcome: "unknown", reason };
  };
}

function reportFinds(recorded: RecordedFinds, onFinds: (finds: readonly JobFind[]) => void): void {
  try {
    recorded.read();
  } catch {
    // The job removed a folder just now. The next poll reads the others.
  }
  if (recorded.finds.length > 0) onFinds(recorded.finds);
}

function runToEnd(args: readonly string[], limitMs: number, abort: AbortSignal): Promise<JobExit> {
  const { GITHUB_STEP_SUMMARY: _, ...env } = process.env;
  const child = fork(compiledEntry("harness/cli/suite/cell-main.js"), [...args, "--json"], {
    execArgv: [],
    env,
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  return new Promise((resolve) => {
    let stdout = "";
    let stderr = "";
    let isLate = false;
    child.stdout?.setEncoding("utf8").on("data", (chunk: string) => {
      stdout += chunk;
    });
    child.stderr?.setEncoding("utf8").on("data", (chunk: string) => {
      stderr = (stderr + chunk).slice(-TAIL_CHARS);
    });
    const stop = stopper(child);
    const limit = setTimeout(
      () => {
        isLate = true;
        stop();
      },
      Math.min(limitMs, MAX_TIMER_MS),
    );
    abort.addEventListener("abort", stop, { once: true });
    if (abort.aborted) stop();
    const settle = (exitCode: number | null, signal: string | null): void => {
      clearTimeout(limit);
      abort.removeEventListener("abort", stop);
      resolve({ exitCode, signal, isLate, stdout, stderr });
    };
    child.once("error", (error) => {
      stderr += error.message;
      settle(null, null);
    });
    child.once("close", settle);
  });
}

/** Returns a function that interrupts the child, and kills it after a grace period. */
function stopper(child: ChildProcess): () => void {
  return () => {
    child.kill("SIGINT");
    const hard = setTimeout(() => child.kill("SIGKILL"), GRACE_MS);
    child.once("close", () => clearTimeout(hard));
  };
}

/** Returns the path of the latest run, relative to `root`. */
function latestIn(out: string, root: string): string | null {
  try {
    return relative(realpathSync(root), realpathSync(join(out, "latest")));
  } catch {
    return null;
  }
}

/** Each attempt at a job gets its own folder. */
function folderOf({ attempt, cell, runName, seed }: JobAttempt): string {
  return join("nights", runName, "cells", fileNameOf(cell), `seed${seed}-attempt${attempt}`);
}

/** The folder in which the suite at `root` keeps what a hunt has learned. */
export function storesOf(root: string, jobId: string): string {
  return join(root, "hunts", fileNameOf(jobId));
}

function fileNameOf(jobId: string): string {
  return jobId.replace(/[^A-Za-z0-9._=+-]+/g, "_");
}
