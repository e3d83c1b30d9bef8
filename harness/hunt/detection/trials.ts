import { join } from "node:path";
import { z } from "zod";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { appendLine, type LineFormat, readLines } from "../../core/files/json-lines.ts";
import type { Plan } from "../../core/plans/plan.ts";

/** `found` means that clients saw a violation. `missed` means that the run was valid. */
const OUTCOMES = ["found", "missed", "unknown"] as const;

/** The parameters that affect detection, other than the bug and the seed. */
export const conditionsSchema = z
  .object({
    driver: z.enum(["local", "docker", "kubernetes", "sim"]),
    workload: z.string(),
    settings: z.record(z.string(), z.string()).readonly(),
    faults: z.array(z.enum(FAULT_NAMES)).readonly(),
    nodeCount: z.number().int().positive(),
    concurrency: z.number().int().positive(),
    rate: z.number().nonnegative(),
    timeLimitMs: z.number().int().positive(),
    nemesisIntervalMs: z.number().int().positive(),
  })
  .readonly();
export type Conditions = z.infer<typeof conditionsSchema>;

const trialSchema = z
  .object({
    schema: z.literal(1),
    /** Identifies the measurement that this trial belongs to, by its start time (ISO 8601, UTC). */
    series: z.string(),
    system: z.string(),
    bug: z.string(),
    seed: z.number().int().nonnegative(),
    conditions: conditionsSchema,
    outcome: z.enum(OUTCOMES),
    /** A one-sentence explanation of the outcome. */
    reason: z.string(),
    /** The checker and anomaly of the violation, if one was found. */
    fingerprint: z.string().nullable(),
    /** Time from the start of the run to the end of the counterexample. Null if that lists no operations. */
    foundAfterMs: z.number().nonnegative().nullable(),
    /** ISO 8601, UTC. */
    finishedAt: z.string(),
    /** The version of Faultline. */
    version: z.string(),
  })
  .readonly();

/** One run with a planted bug, and whether the bug was detected. */
export type Trial = z.infer<typeof trialSchema>;

const FORMAT: LineFormat<Trial> = {
  schema: trialSchema,
  hint: "The file must contain one JSON object per line, as written by `faultline run --every-bug`.",
};

/** Returns the path of the trials file in a results folder. */
export function trialsFileIn(results: string): string {
  return join(results, "detection.jsonl");
}

/**
 * Returns the trials in order of completion, or an empty list if the file does not exist.
 * @throws UsageError naming the file and line of a malformed trial.
 */
export function readTrials(file: string): readonly Trial[] {
  return readLines(file, FORMAT);
}

/** @throws HarnessError if the file cannot be written. */
export function appendTrial(file: string, trial: Trial): void {
  appendLine(file, trial);
}

export function conditionsOf(plan: Plan): Conditions {
  const { concurrency, driver, faults, nemesisIntervalMs, nodes, rate } = plan;
  const { settings, timeLimitMs, workload } = plan;
  return {
    driver,
    workload,
    settings,
    faults,
    nodeCount: nodes.length,
    concurrency,
    rate,
    timeLimitMs,
    nemesisIntervalMs,
  };
}
