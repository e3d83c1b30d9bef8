// A *stall* holds one thread or goroutine at a code site while the others go on.

import { z } from "zod";
import type { Operation } from "./history.ts";

/** A stall that took all the time of an operation scores 1. */
const OVERTAKEN_SCORE = 0.3;

export const siteSchema = z.object({
  /** The digest of the program or library, and the site's index in its table. They hold only for one build. */
  digest: z.string(),
  index: z.int().nonnegative(),
  file: z.string(),
  function: z.string(),
});
export type Site = Readonly<z.infer<typeof siteSchema>>;

export const stallSchema = siteSchema.extend({
  line: z.int(),
  /** Such as `after Unlock`, or empty. */
  remark: z.string(),
  node: z.string(),
  unit: z.enum(["goroutine", "thread"]),
  /** Whether it has never used a socket. */
  isBackground: z.boolean(),
  atNs: z.number(),
  lengthNs: z.number(),
});
export type Stall = Readonly<z.infer<typeof stallSchema>>;

/** `a goroutine stalled for 12 ms at store.go:88, after Unlock` */
export function stallText({ file, lengthNs, line, remark, unit }: Stall): string {
  const ms = Number((lengthNs / 1e6).toFixed(lengthNs < 10e6 ? 1 : 0));
  return `a ${unit} stalled for ${ms} ms at ${file.replace(/.*\//, "")}:${line}${remark && `, ${remark}`}`;
}

/**
 * The stalls that began before a failure, with its likeliest cause first: one that held up an operation of the
 * counterexample, then one that such operations overtook, and then the latest.
 */
export function stallsBefore(
  stalls: readonly Stall[],
  failedNs: number,
  operations: readonly Operation[],
): readonly Stall[] {
  const scoreOf = ({ atNs, lengthNs }: Stall): number => {
    const endNs = atNs + lengthNs;
    const shares = operations.map(({ completion, invoke }) => {
      const [fromNs, toNs] = [invoke.time, completion?.time ?? Infinity];
      if (fromNs <= atNs && endNs <= toNs) return lengthNs / (toNs - fromNs);
      return atNs <= toNs && toNs <= endNs ? OVERTAKEN_SCORE : 0;
    });
    return shares.reduce((sum, it) => sum + it, 0) || Math.min(0, endNs - failedNs);
  };
  const scored = stalls.flatMap((it) => (it.atNs <= failedNs ? { it, score: scoreOf(it) } : []));
  return scored.sort((a, b) => b.score - a.score).map(({ it }) => it);
}
