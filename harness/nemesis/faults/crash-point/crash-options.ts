import { z } from "zod";
import {
  CRASH_KINDS,
  CRASH_MOMENTS,
  CRASH_PHASES,
  type CrashPoint,
} from "../../../core/faults/fault-types.ts";
import { DISK_CALLS } from "../../../core/faults/io-sites.ts";
import { random, type Seed } from "../../../core/random.ts";
import { durationOption, numberOption, wordOption } from "../../fault-options.ts";

export const crashOptionsSchema = z.strictObject({
  at: wordOption(CRASH_MOMENTS).optional(),
  // strace counts with 16 bits.
  nth: numberOption(1, 65_535).optional(),
  file: z.string().optional(),
  again: wordOption([...CRASH_MOMENTS, "any"]).optional(),
  againNth: numberOption(1, 65_535).optional(),
  againFile: z.string().optional(),
  stall: durationOption(10).optional(),
  during: wordOption(CRASH_PHASES).optional(),
  by: wordOption(CRASH_KINDS).optional(),
  with: z.string().optional(),
});
export type CrashOptions = z.infer<typeof crashOptionsSchema>;

/** Servers that sync in the background do so about once a second. */
const TIMEOUT_MS = 3_000;
/** The call that a user names may be a rare one, such as the rename of a snapshot. */
const NAMED_TIMEOUT_MS = 10_000;
/** One request seldom takes more syncs than this. */
const MAX_NTH = 3;

/** The options that say where a node crashes. */
export type Aim = Pick<CrashOptions, "at" | "file" | "nth">;

/** Null if the node crashes only once. */
export function secondAimOf({ again, againFile, againNth }: CrashOptions): Aim | null {
  if ((again ?? againFile ?? againNth) === undefined) return null;
  return { at: again === "any" ? undefined : again, file: againFile, nth: againNth };
}

export const reachedSchema = z.object({
  at: z.enum(CRASH_MOMENTS),
  nth: z.number(),
  file: z.string().exactOptional(),
  follows: z.enum(DISK_CALLS).exactOptional(),
  call: z.string(),
  stallMs: z.number().optional(),
});

/** How long to wait for the call. After a restart, the time counts from the moment that the node is ready. */
export function timeoutMsOf({ at, during, file, nth }: CrashOptions): number {
  return (at ?? nth ?? file) && !during ? NAMED_TIMEOUT_MS : TIMEOUT_MS;
}

/**
 * Renames are rare in most servers, so the node crashes at its next rename only if that comes before the chosen sync.
 * Most bugs lie between a rename and a sync, so two out of three crashes are there.
 */
export function pointsOf({ at, file, nth }: Aim, seed: Seed): readonly CrashPoint[] {
  const point = { nth: nth ?? 1, ...(file !== undefined && { file }) };
  if (at !== undefined) return [{ at, ...point }];
  const stream = random(seed, "crash-point");
  const isBetween = stream.chance(2, 3);
  const nthSync = nth ?? (file === undefined ? stream.between(1, MAX_NTH) : 1);
  return [
    { at: isBetween ? "after-rename" : "before-rename", ...point },
    { at: isBetween ? "before-fsync" : "after-fsync", ...point, nth: nthSync },
  ];
}
