import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import type { LostWrites } from "../../core/verdicts/verdict.ts";
import { microOperations } from "./observations.ts";

/** Counts the acknowledged appends that are missing from every final read of their key. */
export function lostAppends(history: History): LostWrites {
  const finalIndex = finalPhaseIndex(history);
  const appends: (readonly [key: string, element: string])[] = [];
  const survivors = new Map<string, Set<string>>();
  for (const { completion, invoke } of history.operations) {
    if (completion?.type !== "ok" || invoke.f !== "txn") continue;
    for (const [f, key = null, value = null] of microOperations(completion.value)) {
      const name = canonicalJson(key);
      if (f === "append") appends.push([name, canonicalJson(value)]);
      if (f !== "r" || invoke.index < finalIndex) continue;
      const elements = survivors.get(name) ?? new Set();
      survivors.set(name, elements);
      const list: readonly Json[] = Array.isArray(value) ? value : [];
      for (const element of list) elements.add(canonicalJson(element));
    }
  }
  const lost = appends.filter(([key, element]) => survivors.get(key)?.has(element) === false);
  return { lost: lost.length, acknowledged: appends.length };
}
