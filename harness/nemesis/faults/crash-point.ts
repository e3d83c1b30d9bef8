import { z } from "zod";
import { CRASH_MOMENTS, type CrashPoint } from "../../core/faults/fault-types.ts";
import { random, type Seed } from "../../core/random.ts";
import { numberOption, wordOption } from "../fault-options.ts";
import { KILLING_FAULT, processFault } from "../processes/process-fault.ts";

const optionsSchema = z.strictObject({
  at: wordOption(CRASH_MOMENTS).optional(),
  // strace counts with 16 bits.
  nth: numberOption(1, 65_535).optional(),
});

/** Servers that sync in the background do so about once a second. */
const TIMEOUT_MS = 3_000;
/** The call that a user names may be a rare one, such as the rename of a snapshot. */
const NAMED_TIMEOUT_MS = 10_000;
/** One request seldom takes more syncs than this. */
const MAX_NTH = 3;

const reachedSchema = z.object({ at: z.string(), call: z.string() });

export const crashPoint = processFault({
  ...KILLING_FAULT,
  name: "crash-point",
  summary: "Stops servers just before or after an fsync or a rename, and cuts their power there.",
  stop: "restart-after-crash-point",
  injectedLabel: "powered off",
  isCrash: true,
  canHit: ["running"],
  over: [],
  waitsForNode: true,
  options: optionsSchema,
  inject({ nodeFaults }, node, seed, given) {
    const options = optionsSchema.parse(given);
    const withinMs = (options.at ?? options.nth) ? NAMED_TIMEOUT_MS : TIMEOUT_MS;
    return nodeFaults.inject(node, {
      kind: "crash-point",
      points: pointsOf(options, seed),
      withinMs,
    });
  },
  describe(evidence) {
    const reached = reachedSchema.safeParse(evidence).data;
    return reached ? `${reached.at.split("-")[0]} ${reached.call}` : null;
  },
});

/**
 * Renames are rare in most servers, so the node crashes at its next rename only if that comes before the chosen sync.
 * Most bugs lie between a rename and a sync, so two out of three crashes are there.
 */
function pointsOf({ at, nth }: z.infer<typeof optionsSchema>, seed: Seed): readonly CrashPoint[] {
  if (at !== undefined) return [{ at, nth: nth ?? 1 }];
  const stream = random(seed, "crash-point");
  const isBetween = stream.chance(2, 3);
  return [
    { at: isBetween ? "after-rename" : "before-rename", nth: nth ?? 1 },
    { at: isBetween ? "before-fsync" : "after-fsync", nth: nth ?? stream.between(1, MAX_NTH) },
  ];
}
