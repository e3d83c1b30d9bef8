import { z } from "zod";
import type { JsonObject } from "../values/json.ts";
import { CONSISTENCY_MODELS, type ConsistencyModel } from "./consistency.ts";
import type { Validity } from "./verdict.ts";

/** The checker in verdict.json whose details are a `Ladder`. */
export const LADDER_CHECKER = "ladder";

/** The result for one consistency model. */
export interface Rung {
  readonly model: ConsistencyModel;
  readonly holds: Validity;
  /** Whether the system claims this model. */
  readonly isClaimed: boolean;
  /** One sentence on why the model holds, is violated, or is unknown. */
  readonly reason: string;
  /** The counterexample, one step per line. Null unless the model is violated. */
  readonly proof: string | null;
  /** The history lines of the counterexample. */
  readonly ops: readonly number[];
}

/** The results of one history for every model in the consistency hierarchy. */
export interface Ladder {
  /** Strongest first. */
  readonly rungs: readonly Rung[];
  /** The satisfied models for which no stronger model is known to hold. */
  readonly strongest: readonly ConsistencyModel[];
}

const model = z.enum(CONSISTENCY_MODELS);
const ladderSchema = z.object({
  rungs: z.array(
    z.object({
      model,
      holds: z.union([z.boolean(), z.literal("unknown")]),
      isClaimed: z.boolean(),
      reason: z.string(),
      proof: z.string().nullable(),
      ops: z.array(z.number()),
    }),
  ),
  strongest: z.array(model),
});

/** Parses a checker's details. Null if they are not a ladder. */
export function ladderIn(details: JsonObject | undefined): Ladder | null {
  const parsed = ladderSchema.safeParse(details);
  return parsed.success ? parsed.data : null;
}

/** Serializes a ladder for a checker's details. */
export function ladderDetails({ rungs, strongest }: Ladder): JsonObject {
  return {
    strongest,
    rungs: rungs.map(({ holds, isClaimed, model, ops, proof, reason }) => ({
      model,
      holds,
      isClaimed,
      reason,
      proof,
      ops,
    })),
  };
}
