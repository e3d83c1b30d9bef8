import type { SkipReason } from "./format.ts";

/** The last line of a file whose writer was killed. */
export const TORN_LINE: SkipReason = {
  what: "truncated line",
  why: "the writer was killed in the middle of the line; the operation counts as never completed",
  mayHide: false,
};

/** Whether invalid JSON is merely truncated. A power loss can leave zero bytes at the end. */
export function endsWithinJson(text: string): boolean {
  const outside = text.replace(/"(?:[^"\\]|\\.)*"/g, "");
  const count = (pattern: RegExp) => outside.match(pattern)?.length ?? 0;
  return /["\0]/.test(outside) || count(/[[{]/g) > count(/[\]}]/g);
}
