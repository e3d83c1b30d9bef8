import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import type { Decision } from "../complete/decide-models.ts";
import { type Dependencies, NO_READ } from "../complete/dependencies.ts";
import { proveRefutation } from "../complete/prove-refutation.ts";
import { RULES, type Rule } from "../complete/rules.ts";
import type { WorkBudget } from "../complete/work-budget.ts";
import { READ } from "../input/transaction-history.ts";
import { modelsImpliedBy } from "../models.ts";
import { STRONG_MODELS } from "../serial/strong-models.ts";
import { needsRealTime } from "../without-real-time.ts";
import { fewestImpossible } from "./fewest-impossible.ts";
import { partOf } from "./part.ts";
import { type Refutation, searchOrder } from "./search.ts";

/** The cost of setting up a search, for each micro-operation. */
export const STEPS_PER_OPERATION = 8;
export const HEAP_BYTES_PER_OPERATION = 200;
/** The steps of each search in the first round: a constant, and this many for each transaction. */
const [FIRST_STEPS, FIRST_STEPS_PER_TRANSACTION] = [100_000, 500];
/** The number of consecutive transactions that are searched on their own when a longer search is stuck. */
const WINDOW = 500;
/** Inference gets this many times the steps of a search: it needs more, and they are cheaper. */
const INFERENCE_FACTOR = 8;
const STEPS_TO_SHRINK = 5_000_000;

type Transactions = readonly number[];
type Result = ReturnType<typeof searchOrder>;

/**
 * Decides whether some order of the writes satisfies a model. Groups of transactions that share no keys are searched separately,
 * in rounds with growing limits, so that a hard group cannot hide an anomaly in another. A group that is still open after a round
 * is searched for a valid order under the stronger models, which leave fewer choices, for an anomaly in each short window,
 * and finally without relying on the recorded order.
 * The result is unknown only if the budget runs out.
 * @param among committed transactions in ascending order. If given, only these are searched.
 */
export function decideOrder(
  dependencies: Dependencies,
  model: TransactionModel,
  budget: WorkBudget,
  among?: Transactions,
): Decision {
  const { history } = dependencies;
  const { firstOps, opKinds, source } = history;
  const rule = RULES[model] as Rule;
  let isExhausted = !among && !budget.spend(opKinds.length);
  const search = (some: Transactions, own: Rule, limit: WorkBudget, guide?: "inferred"): Result => {
    let count = 0;
    for (const each of some) count += (firstOps[each + 1] as number) - (firstOps[each] as number);
    const canStart = limit.spend(STEPS_PER_OPERATION * count, HEAP_BYTES_PER_OPERATION * count);
    return canStart
      ? searchOrder(partOf(dependencies, some, own.allowsPhantoms), own, limit, guide)
      : "unknown";
  };
  const stronger = STRONG_MODELS.map((it) => it.model)
    .filter((it) => modelsImpliedBy(it).has(model))
    .filter((it) => source.facts.hasRealTime || !needsRealTime(it));
  // A predicate read can stand for hundreds of operations.
  const stepsPerTransaction = Math.max(
    FIRST_STEPS_PER_TRANSACTION,
    (4 * STEPS_PER_OPERATION * opKinds.length) / history.transactionCount,
  );
  let open = among ? [among] : isExhausted ? [] : groupsOf(dependencies, rule);
  for (let scale = 1; open.length > 0 && !isExhausted; scale *= 4) {
    const attempt = (some: Transactions, own: Rule, guide?: "inferred"): Result => {
      const factor = guide === undefined ? scale : INFERENCE_FACTOR * scale;
      const steps = factor * (FIRST_STEPS + stepsPerTransaction * some.length);
      const result = search(some, own, budget.atMost(steps), guide);
      // A budget that cannot pay for this attempt again will not pay for a longer one.
      isExhausted ||= result === "unknown" && !budget.has(steps);
      return result;
    };
    const undecided: Transactions[] = [];
    for (const group of open) {
      let result = attempt(group, rule);
      for (const each of stronger)
        if (result === "unknown" && !isExhausted && attempt(group, RULES[each] as Rule) === true)
          result = true;
      for (const window of result === "unknown" ? windowsOf(group) : []) {
        const found = result === "unknown" && !isExhausted && attempt(window, rule);
        if (typeof found === "object") result = found;
      }
      if (result === "unknown" && !isExhausted) result = attempt(group, rule, "inferred");
      if (result === "unknown") undecided.push(group);
      else if (result !== true) {
        const limit = budget.atMost(STEPS_TO_SHRINK);
        const smallest = shrunk(dependencies, result, (some) => search(some, rule, limit));
        return proveRefutation(history, model, rule, smallest);
      }
    }
    open = undecided;
  }
  return open.length === 0 && !isExhausted ? true : "unknown";
}

/**
 * The groups of committed transactions that are connected by keys, smallest first. Time connects the groups, so under a rule with
 * time, the whole history takes the place of the largest.
 */
function groupsOf({ committed, history, readFrom }: Dependencies, rule: Rule): Transactions[] {
  const { keys, opKeys, opKinds, opTransactions } = history;
  const parents = Int32Array.from(committed.keys());
  const rootOf = (start: number) => {
    let each = start;
    while (parents[each] !== each)
      each = parents[each] = parents[parents[each] as number] as number;
    return each;
  };
  const users = new Int32Array(keys.length).fill(-1);
  opKeys.forEach((key, op) => {
    const transaction = opTransactions[op] as number;
    if (committed[transaction] === 0 || (opKinds[op] === READ && readFrom[op] === NO_READ)) return;
    if (users[key] === -1) users[key] = transaction;
    else parents[rootOf(transaction)] = rootOf(users[key] as number);
  });
  const all = [...committed.keys()].filter((each) => committed[each] === 1);
  const byRoot = new Map<number, number[]>();
  for (const each of all) {
    const group = byRoot.get(rootOf(each));
    if (group === undefined) byRoot.set(rootOf(each), [each]);
    else group.push(each);
  }
  const groups = [...byRoot.values()].filter(({ length }) => length > 1);
  groups.sort((a, b) => a.length - b.length);
  return "time" in rule ? [...groups.slice(0, -1), all] : groups;
}

/** Each window overlaps half of the next. */
function* windowsOf(group: Transactions): Iterable<Transactions> {
  for (let at = 0; group.length > WINDOW && at + WINDOW / 2 < group.length; at += WINDOW / 2)
    yield group.slice(at, at + WINDOW);
}

/** Looks for a refutation with fewer transactions. A single cycle is already short. */
function shrunk(
  { readFrom }: Dependencies,
  original: Refutation,
  search: (some: Transactions) => Result,
): { readonly cycles: Refutation; readonly isSmallest: boolean } {
  if (original.length === 1) return { cycles: original, isSmallest: true };
  const named = original.flat().flatMap(({ from, op, to }) => [from, to, readFrom[op] ?? NO_READ]);
  const involved = [...new Set(named)].filter((each) => each >= 0).sort((a, b) => a - b);
  let [cycles, isComplete] = [original, true];
  const isImpossible = (some: Transactions) => {
    const result = search(some);
    if (typeof result === "object") cycles = result;
    isComplete &&= result !== "unknown";
    return typeof result === "object";
  };
  const { isSmallest } = fewestImpossible(involved, isImpossible);
  return { cycles, isSmallest: isSmallest && isComplete };
}
