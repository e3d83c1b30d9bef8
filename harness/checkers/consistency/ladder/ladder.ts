import type { History } from "../../../core/history/history.ts";
import type { Json } from "../../../core/values/json.ts";
import type { CheckBudget, Checker } from "../../../core/verdicts/checker.ts";
import { CONSISTENCY_MODELS, type ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import {
  LADDER_CHECKER,
  type Ladder,
  ladderDetails,
  type Rung,
} from "../../../core/verdicts/ladder.ts";
import {
  type CheckerResult,
  type Finding,
  withDoubts,
  withSkipped,
  worst,
} from "../../../core/verdicts/verdict.ts";
import { Deadline } from "../../limits.ts";
import { onSingleKeys } from "../../linearizability/scans.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { whyUnread } from "../../no-read-succeeded.ts";
import { whyNothingIsProven } from "../../nothing-succeeded.ts";
import { healedAtNs, SETTLE_MS } from "../convergence/settling.ts";
import { REGISTER_ANOMALIES } from "../register-history/anomalies.ts";
import { isAmbiguous } from "../register-history/register-history.ts";
import { registerHistoryOf } from "../register-history/register-history-of.ts";
import { resolvedRows } from "../register-history/resolve.ts";
import { uncheckedVagueReads } from "../register-history/vague-reads.ts";
import {
  allUnknown,
  checkAllModels,
  checkLinearizableModel,
  limited,
  withVagueReadsChecked,
} from "./check-models.ts";
import { concluded, contradictionsIn, ladderOf, type Results } from "./conclude.ts";
import { finalStateModels } from "./final-state-models.ts";

export const LADDER: NamedChecker = {
  name: "ladder",
  summary:
    "all register consistency models: satisfied, violated or unknown, and the strongest satisfied",
  uses: ["claims", "initial"],
  onlyMeasures: ({ claimed }) => claimed === null || claimed.length === 0,
  create: ({ claimed, initial }) => ladder({ claimed: claimed ?? [], initial }),
};

/** In operations. */
const MOST_FOR_ALL_MODELS = 100;

export interface LadderOptions {
  /** The models that must hold. If empty, all results are reported but none makes the history invalid. */
  readonly claimed: readonly ConsistencyModel[];
  /** The initial value of every key. Default: null. */
  readonly initial?: Json;
  /** How long after the last change and the last heal replicas may differ. Default: {@link SETTLE_MS}. */
  readonly settleMs?: number;
  /**
   * For long histories with deletes or scans: searches only the claimed models, and confirms models of sessions for each
   * key by itself. Default: false.
   */
  readonly byKey?: boolean;
}

/**
 * Checks a register history against the consistency hierarchy. Each model is satisfied, violated (with a
 * counterexample) or unknown (with a reason). The history is valid if every claimed model is satisfied.
 * The checker throws a UsageError for an operation that registers do not support.
 */
export function ladder(options: LadderOptions): Checker {
  return {
    name: LADDER_CHECKER,
    anomalies: REGISTER_ANOMALIES,
    async check(recorded, budget) {
      const history = onSingleKeys(recorded, options.initial ?? null);
      const { byKey = false, claimed, initial = null, settleMs = SETTLE_MS } = options;
      const deadline = new Deadline(budget.timeoutMs);
      const own = ownResults(history, options, budget);
      const settled = { healedNs: healedAtNs(history), settleMs };
      // Linearizability has already used the vague reads. In a long history, only the claims are worth a second search.
      const isShort = claimed.length === 0 || history.columns.count <= MOST_FOR_ALL_MODELS;
      const models =
        own.get("linearizable")?.holds === true ? [] : isShort ? CONSISTENCY_MODELS : claimed;
      const { results, unconfirmed } = withVagueReadsChecked(concluded(own), models, {
        source: history,
        initial,
        settled,
        deadline,
        byKey,
      });
      const unchecked = uncheckedVagueReads(history, initial, unconfirmed);
      const inconclusive = contradictionsIn(own)[0];
      const verdict = {
        ...withSkipped(verdictOf(results, ladderOf(results, claimed)), unchecked),
        ...limitsOf(own),
      };
      if (whyUnread(history)) return { ...verdict, details: { ...verdict.details, isIdle: true } };
      if (inconclusive === undefined || verdict.valid === false) return verdict;
      return {
        ...verdict,
        valid: "unknown",
        reason: results.get(inconclusive.weaker)?.reason ?? "",
      };
    },
  };
}

function ownResults(
  history: History,
  { byKey = false, claimed, initial = null, settleMs = SETTLE_MS }: LadderOptions,
  budget: CheckBudget,
): Results {
  const limit = { source: history, deadline: new Deadline(budget.timeoutMs), claimed };
  const resolved = resolvedRows(history, initial);
  // The weaker models keep some of the time, because they may refute linearizability when its search is stuck.
  const timeoutMs = limit.deadline.leftMs * (claimed.includes("linearizable") ? 0.8 : 0.5);
  const first = checkLinearizableModel(history, initial, { ...budget, timeoutMs });
  const begin = new Map([[first.model, first]]);
  const settled = { healedNs: healedAtNs(history), settleMs };
  if (first.holds === true) {
    // Linearizability implies the other models, except for those about the final state.
    if (resolved.ambiguous !== null) return new Map([...allUnknown(resolved.ambiguous), ...begin]);
    const last = finalStateModels(history, resolved, settled);
    return new Map([first, ...last].map((result) => [result.model, result]));
  }
  const registers = limited(history, limit.deadline.leftMs, () =>
    registerHistoryOf(history, initial),
  );
  if (typeof registers === "string") return new Map([...allUnknown(registers), ...begin]);
  if (isAmbiguous(registers)) return new Map([...allUnknown(registers.ambiguous), ...begin]);
  const inconclusive = whyNothingIsProven(history) ?? whyUnread(history);
  if (inconclusive !== null) return new Map([...allUnknown(inconclusive), ...begin]);
  return checkAllModels(registers, settled, begin, { skipsKnown: true, limit, byKey });
}

function limitsOf(results: Results): Pick<CheckerResult, "notTested"> {
  const models = [...results.values()].flatMap((it) => (it.isByKey ? it.model : []));
  const message = `Scans and reads of deleted keys satisfy ${models.join(", ")} for each key. Their order across keys was not checked.`;
  return models.length === 0 ? {} : { notTested: [{ kind: "operation", message }] };
}

function verdictOf(results: Results, ladder: Ladder): CheckerResult {
  const details = ladderDetails(ladder);
  const strongest = strongestSentence(ladder);
  const rungs = ladder.rungs.filter(({ isClaimed }) => isClaimed);
  if (rungs.length === 0) {
    const isDecided = ladder.rungs.some(({ holds }) => holds !== "unknown");
    return { valid: isDecided || "unknown", reason: strongest, details };
  }
  const valid = worst(rungs.map(({ holds }) => holds));
  if (valid === true) return { valid, reason: strongest, details };
  const bad = rungs.filter(({ holds }) => holds === valid);
  const reason = `${bad.map(sentenceOf).join(" ")} ${strongest}`;
  if (valid === "unknown") return { valid, reason, details };
  const doubts = rungs.flatMap((it) => (it.holds === "unknown" ? { reason: sentenceOf(it) } : []));
  return withDoubts({ valid, reason, findings: findingsOf(results, bad), details }, doubts);
}

function sentenceOf({ holds, model, reason }: Rung): string {
  const text = reason.endsWith(".") ? reason : `${reason}.`;
  return `${model} was claimed and ${holds === false ? "does not hold" : "is undecided"}: ${text}`;
}

function strongestSentence({ strongest }: Ladder): string {
  return strongest.length === 0
    ? "No model is known to be satisfied."
    : `Strongest satisfied: ${strongest.join(", ")}.`;
}

/** The counterexamples to all claimed models, without duplicates. */
function findingsOf(results: Results, rungs: readonly Rung[]): readonly Finding[] {
  const findings = new Map<string, Finding>();
  for (const { model } of rungs)
    for (const finding of results.get(model)?.anomalies ?? [])
      findings.set(`${finding.ops.join()} ${finding.message}`, finding);
  return [...findings.values()];
}
