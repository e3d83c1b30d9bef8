import { z } from "zod";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";

const validity = z.union([z.boolean(), z.literal("unknown")]);
const gaps = z.array(z.object({ subject: z.string(), reason: z.string() })).readonly();

/** The result of one run of a hunt: enough to count it and to recognize it again. */
export const runSummarySchema = z
  .object({
    valid: validity,
    /** Null unless `valid` is false. */
    fingerprint: z.string().nullable(),
    /** The name of the violation's group. Default: the fingerprint. */
    group: z.string().nullish(),
    /** The groups of the known failures that occurred. Default: none. */
    known: z.array(z.string()).readonly().optional(),
    /** The errors of operations that failed while no fault was active. Default: none. */
    unprovoked: z.array(z.string()).readonly().optional(),
    /** One sentence. */
    reason: z.string(),
    /** Null if the run did not finish. */
    hash: z.string().nullable(),
    eventCount: z.number(),
    virtualMs: z.number(),
    /** CPU time, which unlike wall-clock time is the same on a busy machine. */
    cpuMs: z.number(),
    operationCount: z.number(),
    /** Whether the run is unknown only because no operation succeeded while its faults lasted, or real nodes lacked CPU. Default: false. */
    isIdle: z.boolean().exactOptional(),
    /** Whether a known failure ended a simulated run before it could be checked. Default: false. */
    isCutShort: z.boolean().optional(),
    /** Whether all faults of a simulated run were over before the system first worked. Default: false. */
    isTooEarly: z.boolean().optional(),
    /** What a run on real nodes tested and missed. Without a `doubt`, only its gaps can make it unknown. */
    evidence: z
      .object({
        doubt: z.string().nullable(),
        gaps,
        covered: z.array(z.string()).readonly(),
        notTested: z
          .array(
            z.object({ kind: z.string(), subject: z.string().optional(), message: z.string() }),
          )
          .readonly(),
      })
      .optional(),
    /** What a tiny simulated run showed or missed of the system's responses. Its gaps count only for the whole hunt. */
    responses: z.object({ gaps, covered: z.array(z.string()).readonly() }).optional(),
    /** See `CheckerResult.timeliness`. */
    timeliness: z.object({ late: z.number(), timely: z.number() }).optional(),
    /** Whether the run is unknown because the system failed. Default: false. */
    hasSystemFailed: z.boolean().optional(),
    /** Whether the system served almost no requests. Default: false. */
    isStarved: z.boolean().optional(),
    /** What the simulator could not show about the system. Default: nothing. */
    limits: z
      .array(
        z.object({
          kind: z.literal("simulator-limit"),
          message: z.string(),
          hint: z.string().exactOptional(),
        }),
      )
      .exactOptional(),
    /** The number of faults that were injected. */
    faultCount: z.number(),
    /** Coverage counts: node notes by name, and faults as `fault kill`. */
    marks: z.record(z.string(), z.number()),
    /** Which consistency models the history satisfies. Empty if only the claimed model was checked. */
    models: z.record(z.string(), validity),
    /** For each violated model, the anomaly that violates it, if the anomaly has a name. */
    brokenBy: z.record(z.string(), z.string()),
  })
  .readonly();

export type RunSummary = z.infer<typeof runSummarySchema>;

/**
 * Whether a run is UNKNOWN because no operation succeeded, or none that its checker needs (`details.isIdle`, or no
 * `details.acknowledged` write), with no sign of a defect in the system or the harness.
 */
export function isIdle({ checkers, ops, problems, valid }: VerdictDocument): boolean {
  const isHealthy = ["availability", "exceptions", "nodes"].every(
    (name) => checkers[name]?.valid === true,
  );
  const undecided = Object.values(checkers).filter((result) => result.valid === "unknown");
  const hasNothingToCheck =
    undecided.length > 0 &&
    undecided.every(({ details }) => details?.isIdle === true || details?.acknowledged === 0);
  const isEmpty = ops.total.ok === 0 || hasNothingToCheck;
  return valid === "unknown" && isEmpty && problems.length === 0 && isHealthy;
}

/** The summary of a run that produced no result, with the reason. */
export function lostRun(reason: string): RunSummary {
  return {
    valid: "unknown",
    fingerprint: null,
    reason,
    hash: null,
    eventCount: 0,
    virtualMs: 0,
    cpuMs: 0,
    operationCount: 0,
    faultCount: 0,
    marks: {},
    models: {},
    brokenBy: {},
  };
}
