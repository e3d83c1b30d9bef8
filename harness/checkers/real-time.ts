import type { History } from "../core/history/history.ts";

/** Explains why a history cannot confirm a real-time guarantee. Returns null if it can. */
export function whyRealTimeIsUnknown({ facts }: History): string | null {
  if (facts.hasRealTime) return null;
  return "The history does not record the real-time order of all operations. No violation was found, but one may be hidden.";
}
