import { z } from "zod";
import { FAULT_NAMES } from "./fault-types.ts";

/** The target of a step that hits the node of the chain's first step again, or the node of its own trigger. */
export const SAME_NODE = "same-node";

export const chainStepSchema = z
  .object({
    fault: z.enum(FAULT_NAMES),
    target: z.string(),
    options: z.record(z.string(), z.string()).readonly().exactOptional(),
    /** The pause before the injection. */
    delayMs: z.number().nonnegative(),
    durationMs: z.number().nonnegative(),
    /** Whether the step starts while the previous one is active. Default: after all earlier steps are healed. */
    overlaps: z.literal(true).exactOptional(),
    /** Whether a fault on the leader lasts until another node leads. */
    awaitsFailover: z.literal(true).exactOptional(),
    /** The step waits for this trigger instead of the previous step, and is skipped if it does not fire. */
    after: z.string().exactOptional(),
  })
  .readonly();
export type ChainStep = z.infer<typeof chainStepSchema>;

/** A chain: a few faults that follow each other, and repeat within a window of the run. */
export const chainSchema = z
  .object({
    fromMs: z.number().nonnegative(),
    untilMs: z.number().nonnegative(),
    steps: z.array(chainStepSchema).readonly(),
  })
  .readonly();
export type Chain = z.infer<typeof chainSchema>;
