// The one language for timed faults. `nemesis/episodes/` has its interpreter and the named episodes.

import { z } from "zod";
import type { History } from "../history/history.ts";
import type { Op } from "../history/op.ts";
import { membersOf } from "../values/json.ts";
import { FAULT_NAMES } from "./fault-types.ts";

/** The target of a step that hits the first node of its episode again, or the node of its own trigger. */
export const SAME_NODE = "same-node";
/** The node of the latest step that hit one, such as the leader that was just deposed. */
export const PREVIOUS_NODE = "previous-node";

const stepSchema = z
  .object({
    fault: z.enum(FAULT_NAMES),
    /** Resolved when the step starts. A list names the nodes. */
    target: z.union([z.string(), z.array(z.string()).readonly()]),
    options: z.record(z.string(), z.string()).readonly().exactOptional(),
    /**
     * The moment from which `delay` counts.
     * - `with`: the start of the episode.
     * - `after`: all earlier steps have ended.
     * - `during`: the previous step is active. The nearest earlier fault of another type stays until this one is active.
     * - `instead`: the previous step is due to end. This step replaces it with no gap.
     */
    start: z.enum(["with", "after", "during", "instead"]),
    /** An event that the step waits for: `write`, or a trigger as in `FaultAim.after`. If no trigger fires, the step is skipped. */
    awaits: z.string().exactOptional(),
    delay: z.number().nonnegative(),
    /**
     * The event from which `duration` counts: a `failover`, the end of the `first-step`, a trigger, or this number of
     * acknowledged writes. Default: the injection.
     */
    until: z.union([z.string(), z.int().positive()]).exactOptional(),
    duration: z.number().nonnegative(),
    /** Whether a fault on the leader stays until another node has led for a while, even if its time is up. */
    outlastsFailover: z.literal(true).exactOptional(),
  })
  .readonly();
export type EpisodeStep = z.infer<typeof stepSchema>;

/** One group of clients sends this many operations, at `rate` a second, unless the next episode starts first. */
export const burstSchema = z
  .object({
    /** Identifies the group. */
    firstKey: z.int().nonnegative(),
    operations: z.int().positive(),
    rate: z.number().positive(),
    endsAtCrash: z.literal(true).exactOptional(),
    /** When all nodes are back, the next episode waits for this many volleys. */
    volleysAfter: z.int().positive().exactOptional(),
  })
  .readonly();
export type Burst = z.infer<typeof burstSchema>;

/** A short chain of faults, after which every node must come back. Removing any of its steps leaves a valid episode. */
export const episodeSchema = z
  .object({
    /** As in `faultline list episodes`. Plans of earlier releases have only the name. */
    id: z.string().exactOptional(),
    name: z.string(),
    steps: z.array(stepSchema).readonly(),
    /** The unit of the steps' times. Default: the failover time that the run has measured. */
    unitMs: z.number().positive().exactOptional(),
    /** Whether the steps wait long for their writes, and the episode is abandoned if none succeeds. */
    needsProgress: z.literal(true).exactOptional(),
    /** Whether the clients send nothing around its first fault, in a plan that has `volleys`. */
    startsIdle: z.literal(true).exactOptional(),
    /** Starts with the episode, in a plan that has `volleys`. */
    burst: burstSchema.exactOptional(),
  })
  .readonly();
export type Episode = z.infer<typeof episodeSchema>;

/** A window of a run. Its episodes take turns, as fast as the system recovers, and repeat if time is left. */
export const phaseSchema = z
  .object({
    fromMs: z.number().nonnegative(),
    untilMs: z.number().nonnegative(),
    episodes: z.array(episodeSchema).readonly(),
    /** For the last phase: whether its episodes run only once, and the run then ends early. */
    endsRun: z.literal(true).exactOptional(),
  })
  .readonly();
export type Phase = z.infer<typeof phaseSchema>;

const labelSchema = z.object({
  /** Counts the episodes of the run from 1. */
  number: z.int(),
  name: z.string(),
  /** The positions of its phase in the plan, and of the episode in that phase. */
  planned: z.tuple([z.int(), z.int()]).exactOptional(),
});
/** The invocation of each step has this as the member `episode` of its value. */
export type EpisodeLabel = z.infer<typeof labelSchema>;

/** The episodes that a run has started, each with the invocation of its first step. A fixed schedule has none. */
export function episodesIn({ nemesisOps }: History): readonly (EpisodeLabel & { op: Op })[] {
  const episodes = new Map<number, EpisodeLabel & { op: Op }>();
  for (const op of nemesisOps) {
    const label = labelOf(op);
    if (label && !episodes.has(label.number)) episodes.set(label.number, { ...label, op });
  }
  return [...episodes.values()];
}

/** Undefined unless `op` invokes a step of these phases. */
export function plannedEpisodeOf(op: Op, phases: readonly Phase[] = []) {
  const { number, planned } = labelOf(op) ?? {};
  return planned && { number, episode: phases[planned[0]]?.episodes[planned[1]] };
}

function labelOf({ value }: Op): EpisodeLabel | undefined {
  const { episode } = membersOf(value);
  return episode ? labelSchema.safeParse(episode).data : undefined;
}
