import type { Json } from "../../../core/values/json.ts";
import type { Checker } from "../../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { type CheckerResult, withSkipped } from "../../../core/verdicts/verdict.ts";
import { onSingleKeys } from "../../linearizability/scans.ts";
import { unlessUnread } from "../../no-read-succeeded.ts";
import { whyNothingIsProven } from "../../nothing-succeeded.ts";
import type { SettledOptions } from "../convergence/settled-reads.ts";
import { healedAtNs, SETTLE_MS } from "../convergence/settling.ts";
import { checkLinearizableModel } from "../ladder/check-models.ts";
import { concluded } from "../ladder/conclude.ts";
import { REGISTER_ANOMALIES } from "./anomalies.ts";
import type { ModelResult } from "./model-result.ts";
import { checkOpenReads } from "./open-reads.ts";
import { isAmbiguous, type RegisterHistory } from "./register-history.ts";
import { registerHistoryOf } from "./register-history-of.ts";
import { checkVagueReads, uncheckedVagueReads } from "./vague-reads.ts";

/** A model's check function. It also receives the time of the last heal. */
export type WholeModelChecker = (history: RegisterHistory, settled: SettledOptions) => ModelResult;

/** Wraps a model's check function as a {@link Checker} whose result is valid if the model holds. */
export function modelChecker(
  model: ConsistencyModel,
  checkModel: WholeModelChecker,
  initial: Json,
): Checker {
  return {
    name: model,
    anomalies: REGISTER_ANOMALIES,
    async check(recorded, budget) {
      const history = onSingleKeys(recorded, initial);
      const registers = registerHistoryOf(history, initial);
      const settled = { healedNs: healedAtNs(history), settleMs: SETTLE_MS };
      if (isAmbiguous(registers)) return { valid: "unknown", reason: registers.ambiguous };
      const check = (it: RegisterHistory) => checkModel(it, settled);
      const plain = checkOpenReads(registers, model, check);
      const vague = plain.holds === true ? checkVagueReads(history, initial, model, check) : plain;
      const found = vague.holds === false ? vague : plain;
      const unconfirmed = plain.holds === true && vague.holds === "unknown" ? [model] : [];
      if (found.holds === "unknown") {
        const strongest = checkLinearizableModel(history, initial, budget);
        const implied = concluded(new Map([[strongest.model, strongest]])).get(model);
        if (implied?.holds === true) return resultOf({ ...implied, anomalies: [] });
      }
      const inconclusive = found.holds === true ? whyNothingIsProven(history) : null;
      return inconclusive === null
        ? unlessUnread(
            history,
            withSkipped(resultOf(found), uncheckedVagueReads(history, initial, unconfirmed)),
          )
        : { valid: "unknown", reason: inconclusive };
    },
  };
}

function resultOf({ anomalies, holds, reason, undetermined }: ModelResult): CheckerResult {
  return {
    valid: holds,
    ...(reason !== undefined && { reason }),
    ...(anomalies.length > 0 && { findings: anomalies }),
    ...(undetermined !== undefined && { details: { undetermined } }),
  };
}
