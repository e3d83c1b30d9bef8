import { canonicalJson, type Json } from "../../../core/values/json.ts";
import type { RegisterAnalysis } from "../analyze-registers.ts";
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

/** Maximum number of counterexamples reported per model. */
const MOST_PROOFS = 3;
/** Memory limit for the reachability matrix. */
const MOST_BYTES = 256 * 1_024 * 1_024;
/** The lower memory limit for shrinking, which runs hundreds of searches. */
const MOST_BYTES_TO_SHRINK = 4 * 1_024 * 1_024;
/** Maximum calls of `isLate` per shrinking search, so that it stops at the same point on every machine. */
const MAX_DEADLINE_CHECKS = 100;

/**
 * Checks a register history for serializability or snapshot isolation, or their session and real-time variants.
 *
 * It starts with the known dependencies: reads, initial states, and writes that follow reads, which both models
 * guarantee. If every writer of a key read it first, the version order is known and the check takes linear time (Gu et
 * al., MTC, 2025). Otherwise it searches for an order of each key's writers, and may return unknown. Serializability
 * allows no cycle (Papadimitriou 1979). Snapshot isolation allows only cycles with two consecutive rw edges (Cerone and
 * Gotsman, JACM 2018).
 * @param options the initial value of every key, in addition to null, and a callback that ends the search.
 */
export function checkStrongModel(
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
      reason: `${ambiguous.length} reads returned a value that several transactions wrote, so their writers are unknown`,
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

interface SearchInput {
  readonly strong: StrongModel;
  readonly choices: Choices;
  readonly isLate: IsLate;
}

function search(
  history: TransactionHistory,
  analysis: RegisterAnalysis,
  { choices, isLate, strong }: SearchInput,
): StrongVerdict {
  const { transactionCount } = history;
  if (OrderGraph.bytesFor(transactionCount, strong.allowsSkew) > MOST_BYTES)
    return {
      holds: "unknown",
      reason: `the history has blind writes, and ${transactionCount} transactions are too many to search for an order of the writes`,
    };
  const pairs = choices.writersOf.reduce((sum, { length }) => sum + (length * length) / 2, 0);
  if (isLate(pairs + OrderGraph.bytesFor(transactionCount, strong.allowsSkew) / 32))
    return OUT_OF_TIME;
  const input = { choices, isLate, strong };
  const { graph, verdict } = orderAmong(history, analysis, input);
  if (verdict.holds === "unknown") return OUT_OF_TIME;
  if (verdict.holds) return verdict;
  const original = proveImpossible(analysis.reasons, graph, verdict.impossible, choices);
  return { holds: false, proofs: [shorter(history, analysis, input, original)] };
}

interface OrderFound {
  readonly graph: OrderGraph;
  readonly verdict: OrderVerdict;
}

function orderAmong(
  history: TransactionHistory,
  analysis: RegisterAnalysis,
  { choices, isLate, strong }: SearchInput,
): OrderFound {
  const graph = new OrderGraph(history.transactionCount, strong.allowsSkew);
  addKnown(graph, analysis, choices, strong.time);
  return { graph, verdict: findOrder(graph, choices, { endedAt: history.completedAt, isLate }) };
}

/** Shrinks a counterexample. It starts from the transactions that the original names, which usually suffice. */
function shorter(
  history: TransactionHistory,
  analysis: RegisterAnalysis,
  { choices, isLate, strong }: SearchInput,
  original: Proven,
): Proven {
  if (OrderGraph.bytesFor(history.transactionCount, strong.allowsSkew) > MOST_BYTES_TO_SHRINK)
    return original;
  const among = (transactions: readonly number[]) => {
    let calls = 0;
    const own = choicesAmong(choices, transactions);
    const isOver = (steps: number) => ++calls > MAX_DEADLINE_CHECKS || isLate(steps);
    return { own, ...orderAmong(history, analysis, { choices: own, isLate: isOver, strong }) };
  };
  const isImpossible = (some: readonly number[]) => among(some).verdict.holds === false;
  const named = original.proof.nodes.map(({ index }) => history.invokedAt.indexOf(index ?? -1));
  const all = [...choices.took.keys()].filter((each) => choices.took[each] === 1);
  const { isSmallest, transactions } = fewestImpossible(
    isImpossible(named) ? named : all,
    isImpossible,
  );
  const { graph, own, verdict } = among(transactions);
  if (verdict.holds !== false) return original;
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

/** Adds the known edges between committed transactions. */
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
