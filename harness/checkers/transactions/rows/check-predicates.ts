import { hasHeapFor } from "../../../core/heap.ts";
import type { CheckBudget } from "../../../core/verdicts/checker.ts";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import type { CheckerResult } from "../../../core/verdicts/verdict.ts";
import type { Analysis } from "../analysis.ts";
import { resultOf } from "../analysis-result.ts";
import { analyzeRegisters } from "../analyze-registers.ts";
import type { Decider } from "../complete/decide-models.ts";
import { decideStrong, searcher } from "../complete/deciders.ts";
import { registerDependencies } from "../complete/dependencies.ts";
import { RULES } from "../complete/rules.ts";
import type { WorkBudget } from "../complete/work-budget.ts";
import { graphOf } from "../graph/graph.ts";
import { type TransactionHistory, UNKNOWN } from "../input/transaction-history.ts";
import { type Reads, resolveReads } from "../levels/resolve-reads.ts";
import { modelsImpliedBy } from "../models.ts";
import { HEAP_BYTES_PER_OPERATION } from "../order/decide.ts";
import { partOf } from "../order/part.ts";
import { searchOrder } from "../order/search.ts";
import { STRONG_MODELS } from "../serial/strong-models.ts";
import type { RegisterAssumptions } from "../versions/register-order.ts";
import { needsRealTime, withoutRealTime } from "../without-real-time.ts";
import { asRegisters, type Lookups } from "./as-registers.ts";
import type { Omissions } from "./observations.ts";
import type { Predicate } from "./predicate.ts";
import type { RowHistory } from "./row-history.ts";

/** With more pairs of a predicate read and a row that ever matched, the first attempt considers only recent omissions. */
const FEW_PAIRS = 20_000;
const HEAP_BYTES_PER_PAIR = 300;
const QUICK_STEPS_PER_OPERATION = 200;
/** Weakest first. */
const WITH_REAL_TIME = [
  "strong-read-committed",
  "strong-snapshot-isolation",
  "strict-serializable",
] as const;

/** Strongest first. */
const READ_COMMITTED: readonly TransactionModel[] = [
  "strong-read-committed",
  "strong-session-read-committed",
  "read-committed",
];

interface Translation {
  readonly history: TransactionHistory;
  readonly reads: Reads;
  readonly decider: Decider;
}

interface PredicateCheck extends Pick<CheckBudget, "allowUndecided"> {
  readonly models: readonly TransactionModel[];
  readonly assumptions: RegisterAssumptions;
  readonly budget: WorkBudget;
  readonly mayMissPreload?: boolean;
}

/** Checks transactions with inserts, deletes and predicate reads. The result has the form of `rwRegister`'s. */
export function checkPredicates(rows: RowHistory, check: PredicateCheck): CheckerResult {
  const pairs = pairCount(rows);
  if (pairs <= FEW_PAIRS) return checkOmissions(rows, "all", check);
  const result = checkOmissions(rows, "recent", check);
  const isOpen = result.valid !== false && result.details?.incomplete !== undefined;
  return isOpen && hasHeapFor(pairs * HEAP_BYTES_PER_PAIR) && check.budget.spend(pairs)
    ? checkOmissions(rows, "all", check)
    : result;
}

function pairCount({ table, transactions }: RowHistory): number {
  const sizes = new Map<Predicate, number>();
  let count = 0;
  for (const { steps } of transactions)
    for (const step of steps) {
      if (step.f !== "rp" || step.predicate === null) continue;
      if (!sizes.has(step.predicate))
        sizes.set(
          step.predicate,
          new Set(table.matching(step.predicate).map(({ row }) => row)).size,
        );
      count += sizes.get(step.predicate) ?? 0;
    }
  return count;
}

/** One attempt of {@link checkPredicates}. Recent omissions can refute any model, but prove only those with real-time order. */
export function checkOmissions(
  rows: RowHistory,
  omissions: Omissions,
  check: PredicateCheck,
): CheckerResult {
  const { assumptions, budget, mayMissPreload, models } = check;
  const translate = (lookups: Lookups): Translation => {
    const history = asRegisters(rows, omissions, lookups, mayMissPreload);
    const reads = resolveReads(history, null);
    return { history, reads, decider: deciderOf(history, reads, omissions) };
  };
  const all = translate("all");
  if (isStrictlySerializable(all.history, all.reads, budget)) {
    const decider = { ...all.decider, shortcuts: () => [], decide: () => true as const };
    const result = resultOf(withoutAnomalies(all.history), models, decider, check);
    return withoutRealTime(result, rows.source, models);
  }
  // A translation only ever has fewer reads than `all`, so one of the same size is the same.
  const fewer = (lookups: Lookups) => {
    const it = rows.hasLookups ? translate(lookups) : all;
    return it.history.opKinds.length === all.history.opKinds.length ? all : it;
  };
  const certain = fewer("certain");
  const decider =
    certain === all
      ? all.decider
      : byLookups({
          all: all.decider,
          written: fewer("written").decider,
          certain: certain.decider,
        });
  const analysis = analyzeRegisters(certain.history, assumptions, null);
  return withoutRealTime(resultOf(analysis, models, decider, check), rows.source, models);
}

/** Decides each model with the lookups that count as reads under it. */
function byLookups(deciders: Readonly<Record<Lookups, Decider>>): Decider {
  const deciderFor = (model: TransactionModel) => {
    if (implies(model, "serializable") || READ_COMMITTED.includes(model)) return deciders.all;
    return implies(model, "snapshot-isolation") ? deciders.written : deciders.certain;
  };
  return {
    get obstacle() {
      return Object.values(deciders).find(({ obstacle }) => obstacle)?.obstacle;
    },
    refuteLike: (model, other, budget) => deciderFor(model).refuteLike(model, other, budget),
    shortcuts: (model) => [
      ...new Set([...deciders.all.shortcuts(model), ...deciderFor(model).shortcuts(model)]),
    ],
    decide(model, budget) {
      const decider = deciderFor(model);
      const decision = decider.decide(model, budget);
      // A model that holds settles the weaker ones, and read committed counts more lookups.
      const weaker = READ_COMMITTED.find((each) => implies(model, each));
      return decision === true && decider !== deciders.all && weaker
        ? deciders.all.decide(weaker, budget)
        : decision;
    },
  };
}

function implies(model: TransactionModel, other: TransactionModel): boolean {
  return other === model || modelsImpliedBy(model).has(other);
}

function deciderOf(history: TransactionHistory, reads: Reads, omissions: Omissions): Decider {
  const { refuteLike, search } = searcher(history, () => registerDependencies(history, reads));
  const { hasRealTime } = history.source.facts;
  const hasOpenReads = history.opVersions.includes(UNKNOWN);
  const whyUnprovable = (model: TransactionModel) => {
    const rule = RULES[model];
    if (rule === null) return null;
    if (omissions === "recent" && !(hasRealTime && needsRealTime(model)))
      return "the predicate reads omit too many rows to check each one without real-time order";
    return hasOpenReads && ("scope" in rule || rule.cycles === "updates")
      ? 'some reads fit several versions of a row, such as "not inserted yet" and "already deleted"'
      : null;
  };
  const decider: Decider & { obstacle?: string } = {
    refuteLike,
    // Real-time order leaves an open read few versions to choose from.
    shortcuts(model) {
      const isStronger = (other: TransactionModel) => implies(other, model);
      const timed = hasRealTime && (hasOpenReads || omissions === "recent") ? WITH_REAL_TIME : [];
      const others =
        omissions === "all" && whyUnprovable(model) !== null
          ? (["snapshot-isolation", "serializable"] as const)
          : [];
      return [timed.find(isStronger) ?? [], others.find(isStronger) ?? []].flat();
    },
    decide(model, budget) {
      if (RULES[model] === null) return true;
      const strong = STRONG_MODELS.find((each) => each.model === model);
      const decision = strong ? decideStrong(history, strong, null, budget) : search(model, budget);
      const obstacle = whyUnprovable(model);
      if (decision !== true || obstacle === null) return decision;
      decider.obstacle ??= obstacle;
      return "unknown";
    },
  };
  return decider;
}

/** A short search that proves every model at once, so that most valid histories need no anomaly search. */
function isStrictlySerializable(
  history: TransactionHistory,
  reads: Reads,
  budget: WorkBudget,
): boolean {
  const { opKinds, rows, source, wrongShapes } = history;
  if (
    !source.facts.hasRealTime ||
    rows?.anomalies.length ||
    reads.bad.length + wrongShapes.length > 0
  )
    return false;
  if (!budget.spend(opKinds.length, HEAP_BYTES_PER_OPERATION * opKinds.length)) return false;
  const dependencies = registerDependencies(history, reads);
  const { committed } = dependencies;
  const part = partOf(
    dependencies,
    [...committed.keys()].filter((each) => committed[each] === 1),
  );
  const limit = budget.atMost(QUICK_STEPS_PER_OPERATION * opKinds.length);
  return searchOrder(part, { cycles: "all", time: "realtime" }, limit) === true;
}

function withoutAnomalies(history: TransactionHistory): Analysis {
  const reasonOf = () => ({ reason: "", key: null, value: null });
  return {
    reasons: { history, graph: graphOf(0, []), reasonOf },
    plain: [],
    cycles: [],
    doubt: null,
  };
}
