import { createHash } from "node:crypto";
import type { JobResult } from "./job-result.ts";
import type { SuiteJob } from "./jobs.ts";

/** Hex digits. Among a million fingerprints, the chance of a collision is about 1 in 500. */
const DIGITS = 12;

/**
 * Identifies a violation across suite runs by system, settings, workload, checker, anomaly, cycle shape and faults.
 * Values, times, seeds, nodes and the driver are ignored. Equal fingerprints most likely have the same cause.
 */
export function violationFingerprint(
  { nemesis, settings, system }: Pick<SuiteJob, "system" | "settings" | "nemesis">,
  { anomaly, checker, shape, workload }: NonNullable<JobResult["violation"]>,
): string {
  const set = Object.entries(settings)
    .map(([name, value]) => `${name}=${value}`)
    .sort();
  const faults = (nemesis ?? "default").split(",").sort();
  const text = JSON.stringify([system, set, workload, checker, anomaly, shape, faults]);
  return createHash("sha256").update(text).digest("hex").slice(0, DIGITS);
}
