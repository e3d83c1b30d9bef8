/** The exports of `faultline/parts`: everything that the built-in workloads are built from. */

export { counterBounds } from "../checkers/collections/counters/counter.ts";
export { queue } from "../checkers/collections/queues/queue.ts";
export { setFull } from "../checkers/collections/sets/set-full.ts";
export {
  healedAtNs,
  restOf as quietPeriodOf,
  SETTLE_MS,
  whyNotSettled,
} from "../checkers/consistency/convergence/settling.ts";
export { ladder } from "../checkers/consistency/ladder/ladder.ts";
export { staleness } from "../checkers/consistency/staleness/checker.ts";
export { defineChecker } from "../checkers/define-checker.ts";
export { isRead } from "../checkers/final-reads.ts";
export {
  /** @internal */
  MOST_FINDINGS,
  /** @internal */
  namedReason,
  /** @internal */
  takeMost,
  verdictOn as resultOfFindings,
  /** @internal */
  withLostWrites,
} from "../checkers/findings.ts";
export { type LoadPhase, type LoadPhases, loadPhases } from "../checkers/health/load-phases.ts";
export { type RecoveryOptions, recovery } from "../checkers/health/recovery.ts";
export { linearizable } from "../checkers/linearizability/linearizable.ts";
export {
  /** @internal */
  mustConverge,
} from "../checkers/must-converge.ts";
export {
  /** @internal */
  unlessUnread,
} from "../checkers/no-read-succeeded.ts";
export { whyNothingIsProven as whyInconclusive } from "../checkers/nothing-succeeded.ts";
export { outcomesOf } from "../checkers/outcomes-of.ts";
export {
  /** @internal */
  anyValue,
} from "../checkers/parse-value.ts";
export { TRANSACTION_ANOMALIES } from "../checkers/transactions/anomalies/meanings.ts";
export { isolation } from "../checkers/transactions/levels/isolation.ts";
export { ISOLATION_MODELS } from "../checkers/transactions/levels/isolation-level.ts";
export { listAppend } from "../checkers/transactions/list-append.ts";
export {
  checkModels,
  /** @internal */
  forbiddenFirst,
  modelsBrokenBy,
  modelsImpliedBy,
} from "../checkers/transactions/models.ts";
export { rowsCheckers } from "../checkers/transactions/rows/rows-checkers.ts";
export { rwRegister } from "../checkers/transactions/rw-register.ts";
export {
  /** @internal */
  STRONG_MODELS,
} from "../checkers/transactions/serial/strong-models.ts";
export type { Client, Session } from "../client/client.ts";
export {
  directRoute,
  type Exchange,
  errorIn,
  homeClient,
  leaderClient,
  perform,
} from "../client/exchange.ts";
export { LeaderSeeker } from "../client/leader-seeker.ts";
export {
  completionOfErrorReply,
  completionOfFailure,
  completionOfMalformedReply,
  completionOfThrown,
  errorMeaning,
  /** @internal */ isUnusable,
  /** @internal */ UnusableResult,
} from "../client/outcomes.ts";
export {
  /** @internal */
  assertNever,
} from "../core/assert.ts";
export { UsageError } from "../core/errors.ts";
export {
  /** @internal */
  clockSpreadMs,
} from "../core/faults/fault-bands.ts";
export { faultRecords, faultWindows } from "../core/faults/faults.ts";
export { maintenanceEvent } from "../core/faults/maintenance.ts";
export { beforeFinalReads, finalPhaseIndex } from "../core/history/final-phase.ts";
export {
  /** @internal */
  groupBy,
  History,
  outcomeOf,
} from "../core/history/history.ts";
export { mockCalls } from "../core/history/mock-calls.ts";
export {
  /** @internal */
  harnessNote,
} from "../core/history/notes.ts";
export { errorName, lineOf } from "../core/history/op.ts";
export { TABLE_TIMEOUT_MS } from "../core/history/row-statements.ts";
export { /** @internal */ MALFORMED_REPLY } from "../core/history/served.ts";
export { SkippedOperations } from "../core/history/skipped.ts";
export {
  unknownHere as unknownOperationError,
  wrongLine as invalidLineError,
} from "../core/history/wrong-line.ts";
export { NEMESIS, NS_PER_MS, NS_PER_S } from "../core/ids.ts";
export { DEFAULT_TRANSACTION_SHAPE } from "../core/plans/plan.ts";
export { durationMs } from "../core/plans/thresholds.ts";
export { logUniform, random } from "../core/random.ts";
export {
  /** @internal */
  millisecondsOf,
} from "../core/time/duration.ts";
export { sleep as sleepOn } from "../core/time/waiting.ts";
export {
  /** @internal */
  meant,
  unknownName,
} from "../core/unknown-name.ts";
export {
  /** @internal */
  countBelow,
  /** @internal */
  partitionPoint,
} from "../core/values/binary-search.ts";
export {
  /** @internal */
  elementsOf,
  /** @internal */ exactNumber,
  /** @internal */
  pairsOf,
  /** @internal */
  wholeNumberOf,
  wordOf as keywordName,
} from "../core/values/exact.ts";
export {
  canonicalJson,
  compareJson,
  /** @internal */ isJsonArray,
  isJsonObject,
  jsonEqual,
  /** @internal */
  membersOf,
} from "../core/values/json.ts";
export {
  /** @internal */
  PersistentList,
} from "../core/values/persistent-list.ts";
export {
  /** @internal */
  plural,
} from "../core/values/plural.ts";
export {
  /** @internal */
  START_BALANCE,
} from "../core/verdicts/accounts.ts";
export {
  objectModelsIn,
  TRANSACTION_MODELS,
  transactionModelsIn,
} from "../core/verdicts/consistency.ts";
export { withoutValues } from "../core/verdicts/failure-groups.ts";
export { renderFinding, renderResult, renderText } from "../core/verdicts/render.ts";
export {
  /** @internal */
  SHARD_LOAD_CHECKER,
} from "../core/verdicts/shard-load.ts";
export { joinText, opRange, opRef, opRefs, text } from "../core/verdicts/text.ts";
export { withSkipped as withSkippedOperations } from "../core/verdicts/verdict.ts";
export { followedBy } from "../generator/followed-by.ts";
export * from "../generator/index.ts";
export * from "./compat/old-parts.ts";
