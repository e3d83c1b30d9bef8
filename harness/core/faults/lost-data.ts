import { z } from "zod";
import { countOf } from "../text/numbers.ts";
import type { Json } from "../values/json.ts";

const placeSchema = z.object({ file: z.string(), offset: z.number() });

/** The part of a power loss's evidence that says what a stepped node lost. */
const lostDataSchema = z.object({
  lost: z.array(
    z.object({
      file: z.string(),
      lostBytes: z.number(),
      bytesBefore: z.number(),
      bytesAfter: z.number(),
    }),
  ),
  /** The changes of names and sizes that were lost, oldest first: `the rename of a to b`. */
  undone: z.array(z.string()),
  /** A write that survived, and an earlier one that did not. */
  reordered: z.object({ kept: placeSchema, lost: placeSchema }).exactOptional(),
});
export type LostData = Readonly<z.infer<typeof lostDataSchema>>;

const MAX_NAMED = 3;

/** Finds the result of {@link lostDataText} in a description. */
export const LOSS_CLAUSE = / \[lost [^\]]*\]/g;

/** For the description of a fault. Null if the evidence shows no loss. */
export function lostDataText(evidence: Json | undefined): string | null {
  const lines = lostDataLines(evidence);
  return lines.length === 0 ? null : `[${lines.join("; ")}]`;
}

export function lostDataLines(evidence: Json | undefined): readonly string[] {
  const { data } = lostDataSchema.safeParse(evidence);
  if (data === undefined) return [];
  const { lost, reordered, undone } = data;
  const files = lost
    .filter(({ lostBytes }) => lostBytes > 0)
    .map(({ bytesAfter, bytesBefore, file, lostBytes }) => {
      const size = bytesAfter === bytesBefore ? "" : ` (size ${bytesBefore} to ${bytesAfter})`;
      return `${countOf(lostBytes, "unsynced byte")} of ${file}${size}`;
    });
  const parts = [...firstOf(files, "more file"), ...firstOf(undone, "more change")];
  const order = reordered
    ? [
        `a later write (${placeText(reordered.kept)}) survived an earlier one (${placeText(reordered.lost)})`,
      ]
    : [];
  return [...parts.map((it) => `lost ${it}`), ...order];
}

function placeText({ file, offset }: z.infer<typeof placeSchema>): string {
  return `${file} at byte ${offset}`;
}

function firstOf(texts: readonly string[], noun: string): readonly string[] {
  if (texts.length <= MAX_NAMED + 1) return texts;
  return [...texts.slice(0, MAX_NAMED), countOf(texts.length - MAX_NAMED, noun)];
}
