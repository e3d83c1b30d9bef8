// The exports of `faultline/parts` that have been renamed, under their earlier names.

export {
  /** @deprecated Use `quietPeriodOf`. */
  restOf,
} from "../../checkers/consistency/convergence/settling.ts";
export {
  /** @deprecated Use `resultOfFindings`. */
  verdictOn,
} from "../../checkers/findings.ts";
export {
  /** @deprecated Use `whyInconclusive`. */
  whyNothingIsProven,
} from "../../checkers/nothing-succeeded.ts";
export {
  /** @deprecated Use `checkModels`. */
  checkModels as judgeModels,
} from "../../checkers/transactions/models.ts";
export {
  /** @deprecated Use `SkippedOperations`. */
  SkippedOperations as SetAsideTally,
} from "../../core/history/skipped.ts";
export {
  /** @deprecated Use `unknownOperationError`. */
  unknownHere,
  /** @deprecated Use `invalidLineError`. */
  wrongLine,
} from "../../core/history/wrong-line.ts";
export {
  /** @deprecated Use `keywordName`. */
  wordOf,
} from "../../core/values/exact.ts";
