import { type ChildProcess, fork } from "node:child_process";
import { realpathSync } from "node:fs";
import { join, relative } from "node:path";
import { makeFolder } from "../core/files/files.ts";
import type { JobAttempt, JobRunner } from "../core/suites/job-result.ts";
import { compiledEntry } from "../node/compiled-entry.ts";
import { copyStores, huntResultOf } from "./hunt-job.ts";
import { type JobExit, resultOf } from "./result-of.ts";

/** Number of characters kept from the end of a job's stderr, to explain a failure. */
const TAIL_CHARS = 4_000;
/** Node.js fires a timer with a longer delay immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;
/** Time for an interrupted job to heal its faults and check its history. */
const GRACE_MS = 30_000;

/**
 * Runs each job in a separate process, with its own folder under the suite folder `root`. A job that crashes, hangs or
 * runs out of memory therefore affects no other job. `config` is the file that defines the user's systems. The child
 * process exits whenever this process does, even after a kill.
 */
export function childProcessRunner(root: string, config: string): JobRunner {
  return async (job, abort) => {
    const out = join(root, folderOf(job));
    makeFolder(out);
    const isHunt = job.args[0] === "hunt";
    if (isHunt) copyStores(storesOf(root, job.cell), join(out, "hunts"));
    const startedMs = performance.now();
    const ended = await runToEnd({ ...job, args: [...job.args, "--config", config] }, out, abort);
    const durationMs = Math.round(performance.now() - startedMs);
    const result = resultOf(job, { ...ended, durationMs, folder: latestIn(out, root) });
    if (!isHunt) return result;
    copyStores(join(out, "hunts"), storesOf(root, job.cell));
    return huntResultOf(ended, result, root);
  };
}

function runToEnd(job: JobAttempt, out: string, abort: AbortSignal): Promise<JobExit> {
  const { GITHUB_STEP_SUMMARY: _, ...env } = process.env;
  const args = [...job.args, "--out", out, "--json"];
  const child = fork(compiledEntry("harness/cli/suite/cell-main.js"), args, {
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
      Math.min(job.limitMs, MAX_TIMER_MS),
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
