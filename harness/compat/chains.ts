// The plans and hunt stores of 0.3.0 have chains of faults. They become episodes when they are read.

import { z } from "zod";
import type { Episode, EpisodeStep } from "../core/faults/episodes.ts";
import { FAULT_NAMES } from "../core/faults/fault-types.ts";
import { type Plan, planSchema } from "../core/plans/plan.ts";

const stepSchema = z
  .object({
    fault: z.enum(FAULT_NAMES),
    target: z.string(),
    options: z.record(z.string(), z.string()).exactOptional(),
    delayMs: z.number().nonnegative(),
    durationMs: z.number().nonnegative(),
    overlaps: z.literal(true).exactOptional(),
    awaitsFailover: z.literal(true).exactOptional(),
    after: z.string().exactOptional(),
  })
  .transform(
    ({ after, awaitsFailover, delayMs, durationMs, overlaps, ...step }): EpisodeStep => ({
      ...step,
      ...(after === undefined
        ? { start: overlaps ? "during" : "after", delay: delayMs / 1_000 }
        : { start: "with", awaits: after, delay: 0 }),
      duration: durationMs / 1_000,
      ...(awaitsFailover && { outlastsFailover: true }),
    }),
  );

export const chainAsEpisode = z
  .array(stepSchema)
  .transform((steps): Episode => ({ name: "a stored chain of faults", steps, unitMs: 1_000 }));

const chainAsPhase = z
  .object({
    fromMs: z.number().nonnegative(),
    untilMs: z.number().nonnegative(),
    steps: chainAsEpisode,
  })
  .transform(({ steps: episode, ...window }) => ({
    ...window,
    episodes: episode.steps.length > 0 ? [episode] : [],
  }));

/** Reads the plan of any release. */
export const storedPlanSchema = planSchema
  .unwrap()
  .extend({ chains: z.array(chainAsPhase).exactOptional() })
  .transform(({ chains, ...plan }): Plan => (chains ? { ...plan, phases: chains } : plan));
