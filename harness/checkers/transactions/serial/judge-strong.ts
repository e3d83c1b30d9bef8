import { canonicalJson, type Json } from "../../../core/json.ts";
import type { RegisterAnalysis } from "../analyse-registers.ts";
import type { AnomalyName } from "../anomalies/anomaly.ts";
import { bitOf, RW, WR, WW } from "../graph/graph.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { modelsBrokenBy } from "../models.ts";
import { type Proven, proveCycle, provePlain } from "../proof/prove.ts";
import { type Choices, choicesAmong, choicesIn } from "./choices.ts";
import { fewestImpossible } from "./fewest-impossible.ts";
import { findOrder, type IsLate, type OrderVerdict } from "./find-order.ts";
import { OrderGraph } from "./order-graph.ts";
import { proveImpossible } from "./prove-impossible.ts";
import { strongAnalysis } from "./strong-analysis.ts";
import type { StrongModel } from "./strong-models.ts";
import { hasTotalOrders } from "./total-orders.ts";

export type StrongVerdict =
  | { readonly holds: true }
  | { readonly holds: false; readonly proofs: readonly Proven[] }
  | { readonly holds: "unknown"; readonly reason: string };

const OUT_OF_TIME: StrongVerdict = {
  holds: "unknown",
  reason: "the search for an order of the writes timed out",
};

/** So many proofs of one model are told. */
const MOST_PROOFS = 3;
/** Memory for what comes before what. */
const MOST_BYTES = 256 * 1_024 * 1_024;
/** The same where hundreds of searches follow each other. */
const MOST_BYTES_TO_SHRINK = 4 * 1_024 * 1_024;
/** So often each of these looks at the clock, in the same places on every machine. */
const MOST_LOOKS = 100;

/**
 * Whether a history of registers satisfies serializability or snapshot isolation, by itself, with sessions or in real time.
 *
 * What is known for certain is looked at first: reads, initial states, and that who read a version and wrote the key wrote a later
 * one, which both models demand. Where every transaction that writes a key has read it before, the order of all versions is
 * known, and that decides in linear time (Gu et al., MTC, 2025). Otherwise an order of the writers of each key is searched
 * for: serializable if all goes round nowhere (Papadimitriou 1979), snapshot isolation if only where two rw edges stand
 * side by side (Cerone and Gotsman, JACM 2018). That may end with unknown.
 *
 * @param options what keys hold in the beginning, besides null; and what ends the search, asked now and then.
 */
export function judgeStrong(
  history: TransactionHistory,
  strong: StrongModel,
  { initial, isLate }: { readonly initial: Json; readonly isLate: IsLate },
): StrongVerdict {
  const analysis = strongAnalysis(history, strong, initial);
  const proofs = proofsAgainst(analysis, strong);
  if (proofs.length > 0) return { holds: false, proofs };
  const { ambiguous } = analysis.reads;
  if (ambiguous.length > 0)
    return {
      holds: "unknown",
      reason: `${ambiguous.length} reads returned what several transactions wrote: whom they read from cannot be told`,
    };
  const choices = choicesIn(history, analysis.reads);
  if (hasTotalOrders(history, analysis.order)) return { holds: true };
  const proven = history.source.view(newProven);
  const name = canonicalJson([strong.model, initial]);
  if (proven.has(name)) return { holds: true };
  const verdict = search(history, analysis, { strong, choices, isLate });
  if (verdict.holds === true) proven.add(name);
  return verdict;
}

/** The models that a search has proven for a history: runs check the same history with `rw-register` and `isolation`. */
function newProven(): Set<string> {
  return new Set();
}

function proofsAgainst({ cycles, plain, reasons }: RegisterAnalysis, { model }: StrongModel) {
  const breaks = ({ name }: { readonly name: AnomalyName }) => modelsBrokenBy([name]).has(model);
  return [
    ...plain
      .filter(breaks)
      .slice(0, MOST_PROOFS)
      .map((each) => provePlain(reasons.history, each)),
    ...cycles
      .filter(breaks)
      .slice(0, MOST_PROOFS)
      .map((each) => proveCycle(reasons, each)),
  ].slice(0, MOST_PROOFS);
}

interface Sought {
  readonly strong: StrongModel;
  readonly choices: Choices;
  readonly isLate: IsLate;
}

function search(
  history: TransactionHistory,
  analysis: RegisterAnalysis,
  { choices, isLate, strong }: Sought,
): StrongVerdict {
  const { transactionCount } = history;
  if (OrderGraph.bytesFor(transactionCount, strong.allowsSkew) > MOST_BYTES)
    return {
      holds: "unknown",
      reason: `${transactionCount} transactions, some of which write without having read, are more than can be searched for an order of their writes`,
    };
  const pairs = choices.writersOf.reduce((sum, { length }) => sum + (length * length) / 2, 0);
  if (isLate(pairs + OrderGraph.bytesFor(transactionCount, strong.allowsSkew) / 32))
    return OUT_OF_TIME;
  const sought = { choices, isLate, strong };
  const { graph, verdict } = orderAmong(history, analysis, sought);
  if (verdict.holds === "unknown") return OUT_OF_TIME;
  if (verdict.holds) return verdict;
  const whole = proveImpossible(analysis.reasons, graph, verdict.impossible, choices);
  return { holds: false, proofs: [shorter(history, analysis, sought, whole)] };
}

interface OrderFound {
  readonly graph: OrderGraph;
  readonly verdict: OrderVerdict;
}

function orderAmong(
  history: TransactionHistory,
  analysis: RegisterAnalysis,
  { choices, isLate, strong }: Sought,
): OrderFound {
  const graph = new OrderGraph(history.transactionCount, strong.allowsSkew);
  addKnown(graph, analysis, choices, strong.time);
  return { graph, verdict: findOrder(graph, choices, { endedAt: history.completedAt, isLate }) };
}

/** The same proof with as few transactions as will do: those of the first one are impossible together, as a rule. */
function shorter(
  history: TransactionHistory,
  analysis: RegisterAnalysis,
  { choices, isLate, strong }: Sought,
  whole: Proven,
): Proven {
  if (OrderGraph.bytesFor(history.transactionCount, strong.allowsSkew) > MOST_BYTES_TO_SHRINK)
    return whole;
  const among = (transactions: readonly number[]) => {
    let looks = 0;
    const own = choicesAmong(choices, transactions);
    const isOver = (steps: number) => ++looks > MOST_LOOKS || isLate(steps);
    return { own, ...orderAmong(history, analysis, { choices: own, isLate: isOver, strong }) };
  };
  const isImpossible = (some: readonly number[]) => among(some).verdict.holds === false;
  const told = whole.proof.nodes.map(({ index }) => history.invokedAt.indexOf(index ?? -1));
  const all = [...choices.took.keys()].filter((each) => choices.took[each] === 1);
  const { isSmallest, transactions } = fewestImpossible(
    isImpossible(told) ? told : all,
    isImpossible,
  );
  const { graph, own, verdict } = among(transactions);
  if (verdict.holds !== false) return whole;
  const proven = proveImpossible(analysis.reasons, graph, verdict.impossible, own);
  if (isSmallest) return proven;
  const note = "\n  A smaller counterexample may exist: the search for one reached its limit.";
  const { message, messageParts = [message] } = proven.finding;
  const finding = {
    ...proven.finding,
    message: message + note,
    messageParts: [...messageParts, note],
  };
  return { ...proven, finding };
}

/** All that is certain between transactions that took effect. */
function addKnown(
  order: OrderGraph,
  { reasons: { graph } }: RegisterAnalysis,
  { took }: Choices,
  time: number,
): void {
  const wanted = bitOf(WW) | bitOf(WR) | bitOf(RW) | time;
  for (let from = 0; from < graph.vertexCount; from++) {
    if (took[from] === 0) continue;
    for (let at = graph.starts[from] as number; at < (graph.starts[from + 1] as number); at++) {
      const to = graph.targets[at] as number;
      const kind = graph.kinds[at] as number;
      if ((wanted & bitOf(kind)) === 0 || took[to] === 0) continue;
      order.edges.push({ from, to, isAnti: kind === RW, reason: { kind: "known", at } });
    }
  }
}
