import type { Analysis } from "./analysis.ts";
import { findDirtyUpdates } from "./anomalies/dirty-updates.ts";
import { findInternal } from "./anomalies/internal.ts";
import { findListReads } from "./anomalies/list-reads.ts";
import { findLostUpdates } from "./anomalies/lost-updates.ts";
import { findWrongShapes } from "./anomalies/wrong-shapes.ts";
import { findCycles } from "./cycles/find-cycles.ts";
import { crowdDoubt } from "./graph/crowds.ts";
import { graphOf } from "./graph/graph.ts";
import { listAppendEdges } from "./graph/list-append-edges.ts";
import { processEdges, realtimeEdges } from "./graph/time-edges.ts";
import { unreadAppends } from "./graph/unread-appends.ts";
import { showJson } from "./input/show.ts";
import type { TransactionHistory } from "./input/transaction-history.ts";
import { listAppendReason } from "./proof/list-append-reasons.ts";
import { type ListOrders, listOrders, listReadsOf } from "./versions/list-orders.ts";

export interface ListAnalysis extends Analysis {
  readonly orders: ListOrders;
}

/** Finds the anomalies of a list-append history. Appended values must be unique: see `duplicateWrites`. */
export function analyzeListAppend(history: TransactionHistory): ListAnalysis {
  const orders = listOrders(history);
  const unread = unreadAppends(history, orders);
  const graph = graphOf(history.transactionCount, [
    listAppendEdges(history, orders, unread),
    processEdges(history),
    realtimeEdges(history),
  ]);
  const evidence = { history, orders, graph };
  return {
    orders,
    reasons: { ...evidence, reasonOf: (edge, names) => listAppendReason(evidence, edge, names) },
    plain: [
      ...findWrongShapes(history),
      ...findListReads(history, orders),
      ...findInternal(history),
      ...findDirtyUpdates(history, orders),
      ...findLostUpdates(history, listReadsOf(history)),
    ],
    cycles: findCycles(graph),
    doubt: crowdDoubt([...unread.crowdedKeys].map((key) => showJson(history.keys[key] ?? null))),
  };
}
