import { mustConverge } from "../../harness/checkers/must-converge.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import type { CheckBudget, Checker } from "../../harness/core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../harness/core/verdicts/consistency.ts";
import { renderFinding } from "../../harness/core/verdicts/render.ts";
import { finalStateOf, NOTHING_READ } from "../final-reads/final-state.ts";
import { checkSiblingKey } from "./findings.ts";
import { type SiblingKey, siblingKeys } from "./key-history.ts";

const BYTES_A_MB = 1_048_576;

/**
 * A final read must return every acknowledged write, or a write that observed it. Stronger claims apply this to earlier
 * reads too. Overwritten values must not reappear, and all clients must agree at the end. If the system does not claim
 * convergence, the final state is not checked.
 */
export function siblingsChecker(claimed: readonly ConsistencyModel[] | null): Checker {
  return {
    name: "siblings",
    async check(history, budget) {
      const end = mustConverge(claimed) ? finalStateOf(history) : NOTHING_READ;
      const keys = siblingKeys(history);
      const details = {
        keys: keys.length,
        keysCheckedAtEnd: end.byKey.size,
        agreedAfterMs: end.agreedAfterMs,
        mostSiblings: keys
          .flatMap(({ reads }) => reads)
          .reduce((most, { shown }) => Math.max(most, shown.length), 0),
      };
      const tooLong = keys.find((key) => !fits(key, budget));
      if (tooLong !== undefined) {
        const reason = `Key ${canonicalJson(tooLong.key)} has ${tooLong.writes.length} writes, too many to check in ${budget.memoryMb} MB.`;
        return { valid: "unknown", reason, details };
      }
      const findings = [
        ...end.findings,
        ...keys.flatMap((key) => {
          const finals = end.byKey.get(canonicalJson(key.key))?.reads ?? [];
          const isFinal = new Set(finals.map(({ invoke }) => invoke.index));
          return checkSiblingKey(key, isFinal, claimed ?? []);
        }),
      ].map((draft) => renderFinding(draft, history));
      const [first] = findings;
      if (first !== undefined)
        return { valid: false, reason: `${first.anomaly}: ${first.message}`, findings, details };
      if (end.undecided === null) return { valid: true, details };
      return { valid: "unknown", reason: `Inconclusive: ${end.undecided}.`, details };
    },
  };
}

function fits({ writes }: SiblingKey, { memoryMb }: CheckBudget): boolean {
  return writes.length ** 2 / 8 < memoryMb * BYTES_A_MB;
}
