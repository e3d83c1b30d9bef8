import { type SkippedItem, skippedItemText } from "../../core/history/skipped.ts";
import type { RunData } from "../run-data.ts";

/** One sentence for each group of operations that the history reader or a checker skipped. */
export function skippedOperationTexts({ history, verdict }: RunData): readonly string[] {
  const byCheckers = Object.values(verdict.checkers).flatMap(({ setAside = [] }) => setAside);
  const byWhat = new Map<string, SkippedItem>();
  for (const skippedItem of [...history.facts.setAside, ...byCheckers])
    byWhat.set(skippedItem.what, byWhat.get(skippedItem.what) ?? skippedItem);
  return [...byWhat.values()].map(skippedItemText);
}
