import { assertNever } from "../../core/assert.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import type { UncheckedState } from "../run-data.ts";

export type Tone = "valid" | "invalid" | "unknown";

/** How a verdict is displayed: a word and a symbol, so that it does not depend on color alone. */
export interface Headline {
  readonly tone: Tone;
  readonly word: "VALID" | "INVALID" | "UNKNOWN" | "RUNNING" | "STOPPED";
  readonly sign: "✓" | "✗" | "?" | "▸" | "■";
}

export function headlineOf(valid: Validity, unchecked?: UncheckedState): Headline {
  if (unchecked === "running") return { tone: "unknown", word: "RUNNING", sign: "▸" };
  if (unchecked === "stopped") return { tone: "unknown", word: "STOPPED", sign: "■" };
  switch (valid) {
    case true:
      return { tone: "valid", word: "VALID", sign: "✓" };
    case false:
      return { tone: "invalid", word: "INVALID", sign: "✗" };
    case "unknown":
      return { tone: "unknown", word: "UNKNOWN", sign: "?" };
    default:
      return assertNever(valid);
  }
}

/** The checkers that reported invalid or unknown, with their reasons. Invalid results come first. */
export function nonValidResults(
  verdict: VerdictDocument,
): readonly { checker: string; valid: false | "unknown"; reason: string }[] {
  const found: { checker: string; valid: false | "unknown"; reason: string }[] = [];
  for (const [checker, { valid, reason, findings }] of Object.entries(verdict.checkers)) {
    if (valid === true) continue;
    found.push({ checker, valid, reason: reason ?? findings?.[0]?.message ?? "No reason given." });
  }
  return found.sort((left, right) => rank(left.valid) - rank(right.valid));
}

function rank(valid: false | "unknown"): number {
  return valid === false ? 0 : 1;
}
