import { type ConsistencyModel, MODEL_PROMISES } from "./consistency.ts";
import type { Ladder } from "./ladder.ts";
import type { Validity } from "./verdict.ts";

/** The word for a consistency model's result. */
export function holdsText(holds: Validity): "holds" | "violated" | "unknown" {
  if (holds === "unknown") return "unknown";
  return holds ? "holds" : "violated";
}

/** Lists the strongest consistency models that the history satisfies. */
export function strongestText({ strongest }: Ladder): string {
  return strongest.length === 0 ? "no model is known to hold" : strongest.join(", ");
}

/**
 * The strongest models that an invalid history still satisfies, each with its definition. The definition prevents
 * confusion: `read-your-writes` can hold despite a stale read if another client made the write.
 */
export function whatHoldsText({ strongest }: Ladder): string {
  if (strongest.length === 0) return "no model is known to hold";
  const names = strongest.map((model) => `${model} (${MODEL_PROMISES[model]})`);
  return `the history satisfies ${names.join("; ")}`;
}

/** The models with the given result, strongest first. */
export function modelsThat(ladder: Ladder, holds: Validity): readonly ConsistencyModel[] {
  return ladder.rungs.flatMap((rung) => (rung.holds === holds ? [rung.model] : []));
}

const MODEL_WIDTH = 20;
const VERDICT_WIDTH = 9;

/** One line per model with its result and reason, followed by its counterexample. Empty for null. */
export function ladderText(ladder: Ladder | null): readonly string[] {
  if (ladder === null) return [];
  const printed = new Set<string>();
  const lines = ladder.rungs.flatMap(({ holds, isClaimed, model, proof, reason }) => {
    const name = `${model}${isClaimed ? " *" : ""}`.padEnd(MODEL_WIDTH);
    const verdict = holdsText(holds).padEnd(VERDICT_WIDTH);
    if (proof === null) return [`  ${name} ${verdict} ${reason}`.trimEnd()];
    const head = `  ${name} ${verdict} ${reason.split(": ")[0]}`;
    if (printed.has(proof)) return [`${head}, see the counterexample above`];
    printed.add(proof);
    return [`${head}:`, ...proof.split("\n").map((step) => `      ${step}`)];
  });
  return [...lines, `strongest satisfied: ${strongestText(ladder)}`];
}
