// A *stall* holds one thread or goroutine at a code site while the others go on.

import { z } from "zod";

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
  atNs: z.number(),
  lengthNs: z.number(),
});
export type Stall = Readonly<z.infer<typeof stallSchema>>;

/** `a goroutine stalled for 12 ms at store.go:88, after Unlock` */
export function stallText({ file, lengthNs, line, remark, unit }: Stall): string {
  const ms = Number((lengthNs / 1e6).toFixed(lengthNs < 10e6 ? 1 : 0));
  return `a ${unit} stalled for ${ms} ms at ${file.replace(/.*\//, "")}:${line}${remark && `, ${remark}`}`;
}

/** The stalls that began before a failure, with those that ended closest to it first. */
export function stallsBefore(stalls: readonly Stall[], failedNs: number): readonly Stall[] {
  const distanceOf = ({ atNs, lengthNs }: Stall): number =>
    Math.max(0, failedNs - atNs - lengthNs) - lengthNs;
  return stalls.filter((it) => it.atNs <= failedNs).sort((a, b) => distanceOf(a) - distanceOf(b));
}
