import type { Json } from "../../../core/values/json.ts";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import type { ListAnalysis } from "../analyze-list-append.ts";
import type { RegisterAnalysis } from "../analyze-registers.ts";
import { findReorderedAppends } from "../anomalies/reordered-appends.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { type CommittedHistory, committedOf } from "../levels/committed-of.ts";
import type { IsolationLevel } from "../levels/isolation-level.ts";
import { cycleAgainst } from "../levels/levels.ts";
import { modelsImpliedBy } from "../models.ts";
import { decideOrder, STEPS_PER_OPERATION } from "../order/decide.ts";
import { provePlain } from "../proof/prove.ts";
import { checkStrongModel } from "../serial/check-strong-model.ts";
import { STRONG_MODELS, type StrongModel } from "../serial/strong-models.ts";
import type { Decider, Decision } from "./decide-models.ts";
import { type Dependencies, listDependencies, registerDependencies } from "./dependencies.ts";
import { RULES, type Rule } from "./rules.ts";
import type { WorkBudget } from "./work-budget.ts";

/** The vector clocks of the `isolation` checker are used for causal consistency up to this cost. */
const MOST_CLOCK_STEPS = 1_000_000;

/** Reads of lists show the order of the appends, so the anomaly search is already complete for serializability. */
export function listDecider({ orders, reasons: { history } }: ListAnalysis): Decider {
  const reordered = findReorderedAppends(history, orders);
  const { refuteLike, search } = searcher(history, () => listDependencies(history, orders));
  return {
    refuteLike,
    // Serializability costs nothing here and implies all models without process or real-time order.
    shortcuts: () =>
      reordered === null
        ? ["strict-serializable", "strong-session-serializable", "serializable"]
        : ["read-committed"],
    decide(model, budget) {
      const rule = RULES[model];
      if (rule === null) return true;
      if (reordered !== null) return provePlain(history, reordered);
      return "cycles" in rule && rule.cycles === "all" ? true : search(model, budget);
    },
  };
}

/** The levels of the `isolation` checker that are these models when process order is ignored. */
const LEVELS: Readonly<Partial<Record<TransactionModel, IsolationLevel>>> = {
  "monotonic-atomic-view": "read-committed",
  "read-atomic": "read-atomic",
  "causal-cerone": "causal",
};

/** Uses the algorithms of the `isolation` checker where it has one, and the general search for the other models. */
export function registerDecider(analysis: RegisterAnalysis, initial: Json): Decider {
  const { history } = analysis.reasons;
  const { refuteLike, search } = searcher(history, () =>
    registerDependencies(history, analysis.reads),
  );
  const onePass = STEPS_PER_OPERATION * history.opKinds.length;
  const { ambiguous } = analysis.reads;
  let committed: CommittedHistory | undefined;
  const decider: Decider = {
    refuteLike,
    // A fractured read has a name of its own. The strong models name their anomalies themselves.
    shortcuts: (model) =>
      strongModelOf(model) === undefined && modelsImpliedBy(model).has("read-atomic")
        ? ["read-atomic"]
        : [],
    decide(model, budget) {
      const rule = RULES[model];
      // Without a cycle of reads, the writes of registers can be put in any order that follows the reads.
      if (rule === null || isReadCommitted(rule)) return true;
      const strong = strongModelOf(model);
      if (strong !== undefined) return decideStrong(history, strong, initial, budget);
      const level = LEVELS[model];
      // Without sessions, the vector clocks of causal consistency have one entry per transaction.
      const clocks =
        level === "causal" ? (history.transactionCount * history.opKinds.length) / 16 : 0;
      if (level === undefined || clocks > MOST_CLOCK_STEPS || !budget.spend(onePass / 2 + clocks))
        return search(model, budget);
      committed ??= committedOf(history, initial, false);
      return cycleAgainst(history, committed, level) ?? true;
    },
  };
  if (ambiguous.length === 0) return decider;
  // The algorithms skip these reads, so they can still refute a model but cannot prove it.
  return {
    ...decider,
    obstacle: "some reads returned a value that is both the initial value and a written one",
    decide(model, budget) {
      const decision = decider.decide(model, budget);
      return decision === true ? "unknown" : decision;
    },
  };
}

export function decideStrong(
  history: TransactionHistory,
  strong: StrongModel,
  initial: Json,
  budget: WorkBudget,
): Decision {
  if (!budget.spend(STEPS_PER_OPERATION * history.opKinds.length)) return "unknown";
  const verdict = checkStrongModel(history, strong, { initial, budget });
  return verdict.holds === false ? (verdict.proofs[0] ?? "unknown") : verdict.holds;
}

function isReadCommitted(rule: Rule): boolean {
  return "cycles" in rule && rule.cycles === "dependencies";
}

function strongModelOf(model: TransactionModel) {
  const name = model === "repeatable-read" ? "serializable" : model;
  return STRONG_MODELS.find((strong) => strong.model === name);
}

/** The general search, which creates its dependencies at first use. */
export function searcher(history: TransactionHistory, create: () => Dependencies) {
  let dependencies: Dependencies | undefined;
  const search = (model: TransactionModel, budget: WorkBudget): Decision => {
    if (!budget.has(STEPS_PER_OPERATION * history.opKinds.length)) return "unknown";
    dependencies ??= create();
    return decideOrder(dependencies, model, budget);
  };
  const refuteLike: Decider["refuteLike"] = (model, { proof }, budget) => {
    if (RULES[model] === null) return "unknown";
    dependencies ??= create();
    const { committed } = dependencies;
    const named = proof.nodes.map(({ index }) => history.invokedAt.indexOf(index ?? -1));
    const among = [...new Set(named)].filter((each) => committed[each] === 1).sort((a, b) => a - b);
    const decision = decideOrder(dependencies, model, budget, among);
    return decision === true ? "unknown" : decision;
  };
  return { refuteLike, search };
}
