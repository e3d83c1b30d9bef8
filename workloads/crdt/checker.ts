import { mustConverge } from "../../harness/checkers/must-converge.ts";
import { assertNever } from "../../harness/core/assert.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../harness/core/verdicts/consistency.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { renderFinding } from "../../harness/core/verdicts/render.ts";
import { finalStateOf, NOTHING_READ } from "../final-reads/final-state.ts";
import { checkCrdtCounter } from "./counters.ts";
import { type KeyHistory, keyHistories } from "./key-history.ts";
import { checkCrdtRegister } from "./registers.ts";
import { checkCrdtSet } from "./sets.ts";
import type { CrdtType } from "./value-type.ts";

/**
 * Replicas must converge to a value that the operations can produce. If the system does not claim convergence, the
 * final state is not checked.
 */
export function crdtChecker(type: CrdtType, claimed: readonly ConsistencyModel[] | null): Checker {
  return {
    name: "crdt",
    anomalies: {
      "lost-element": "An element is missing although no client removed it.",
      "resurrected-element": "A removed element reappeared although no client added it again.",
      "impossible-total": "No combination of the operations produces this total.",
    },
    async check(history) {
      const end = mustConverge(claimed) ? finalStateOf(history) : NOTHING_READ;
      const keys = keyHistories(history, end);
      const findings = [
        ...end.findings,
        ...keys.flatMap((keyHistory) => checkKey(type, keyHistory, claimed ?? [])),
      ].map((draft) => renderFinding(draft, history));
      const details = {
        type,
        keys: keys.length,
        keysCheckedAtEnd: end.byKey.size,
        agreedAfterMs: end.agreedAfterMs,
      };
      const [first] = findings;
      if (first !== undefined)
        return { valid: false, reason: `${first.anomaly}: ${first.message}`, findings, details };
      if (end.undecided === null) return { valid: true, details };
      return { valid: "unknown", reason: sentence(end.undecided), details };
    },
  };
}

function checkKey(
  type: CrdtType,
  keyHistory: KeyHistory,
  claimed: readonly ConsistencyModel[],
): readonly DraftFinding[] {
  switch (type) {
    case "g-counter":
    case "pn-counter":
      return checkCrdtCounter(keyHistory);
    case "g-set":
    case "or-set":
      return checkCrdtSet(keyHistory);
    case "lww-register":
      return checkCrdtRegister(keyHistory, claimed);
    default:
      return assertNever(type);
  }
}

function sentence(text: string): string {
  return `${text[0]?.toUpperCase()}${text.slice(1)}.`;
}
