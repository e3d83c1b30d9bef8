import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";

const UNKNOWN = 2;

/**
 * Repeats a CLI run while it exits with UNKNOWN only because it left something untested, which a busy machine can cause.
 * Any other result is returned at once: a retry would hide a false alarm or a bug. Use this instead of vitest's `retry`.
 * @param results the folder to which the command writes its runs.
 * @param run starts one attempt, numbered from 1. It must not reject on a nonzero exit code.
 * @returns the result of the last attempt.
 */
export async function retryOnUnknown<T extends { readonly exitCode?: number | undefined }>(
  results: string,
  run: (attempt: number) => PromiseLike<T>,
  maxAttempts = 3,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const earlier = verdictFilesIn(results);
    const result = await run(attempt);
    if (result.exitCode !== UNKNOWN || attempt >= maxAttempts) return result;
    const written = verdictFilesIn(results).filter((file) => !earlier.includes(file));
    if (whyNoRetry(written.map(readVerdict)) !== null) return result;
  }
}

/** The message for an `expect` on a live run. CI retries the test once if the run was UNKNOWN only because of gaps. */
export function verdictMessage(verdict: VerdictDocument): string {
  return `${hasOnlyGaps(verdict) ? "[only gaps] " : ""}${verdict.reason}`;
}

export function hasOnlyGaps(verdict: VerdictDocument): boolean {
  const { gaps = [], valid } = verdict;
  return valid === "unknown" && gaps.length > 0 && whyNoRetry([verdict]) === null;
}

export function readVerdict(file: string): VerdictDocument {
  return JSON.parse(readFileSync(file, "utf8"));
}

export function verdictFilesIn(results: string): readonly string[] {
  if (!existsSync(results)) return [];
  return readdirSync(results, { recursive: true, encoding: "utf8" })
    .filter((file) => basename(file) === "verdict.json")
    .map((file) => join(results, file));
}

/**
 * Null if these runs have only gaps. A stuck node, a crash and a failure to recover are doubts.
 * Violations do not count: a command that exits with UNKNOWN expected them, as a suite does of its canaries.
 */
export function whyNoRetry(verdicts: readonly VerdictDocument[]): string | null {
  if (verdicts.length === 0) return "No run has a verdict.";
  const reasons = verdicts.flatMap(({ doubts = [], problems, valid }) =>
    valid === false ? [] : [...problems, ...doubts.map(({ reason }) => reason)],
  );
  return reasons[0] ?? null;
}
