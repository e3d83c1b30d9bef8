import type { LeftOut } from "./format.ts";

/** The last line of a file whose writer was killed. */
export const TORN_LINE: LeftOut = {
  what: "line that was cut short",
  why: "the writer was killed while it wrote; the operation counts as one that never ended",
  mayHide: false,
};

/** Whether nothing but its end is wrong with a text that is no JSON. A loss of power leaves zeros there. */
export function endsWithinJson(text: string): boolean {
  const outside = text.replace(/"(?:[^"\\]|\\.)*"/g, "");
  const count = (pattern: RegExp) => outside.match(pattern)?.length ?? 0;
  return /["\0]/.test(outside) || count(/[[{]/g) > count(/[\]}]/g);
}
