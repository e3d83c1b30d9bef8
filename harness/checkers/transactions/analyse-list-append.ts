import type { Analysis } from "./analysis.ts";
import { listAppendAnomalies } from "./anomalies/list-append-anomalies.ts";
import { findCycles } from "./cycles/find-cycles.ts";
import { crowdDoubt } from "./graph/crowds.ts";
import { graphOf } from "./graph/graph.ts";
import { listAppendEdges } from "./graph/list-append-edges.ts";
import { processEdges, realtimeEdges } from "./graph/time-edges.ts";
import { unreadAppends } from "./graph/unread-appends.ts";
import { showJson } from "./input/show.ts";
import type { TransactionHistory } from "./input/transaction-history.ts";
import { listAppendReason } from "./proof/list-append-reasons.ts";
import { type ListOrders, listOrders } from "./versions/list-orders.ts";

export interface ListAnalysis extends Analysis {
  readonly orders: ListOrders;
}

/** Finds the anomalies of a history of lists. Its appends must be unique: see `duplicateWrites`. */
export function analyseListAppend(history: TransactionHistory): ListAnalysis {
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
    plain: listAppendAnomalies(history, orders),
    cycles: findCycles(graph),
    doubt: crowdDoubt([...unread.crowdedKeys].map((key) => showJson(history.keys[key] ?? null))),
  };
}
