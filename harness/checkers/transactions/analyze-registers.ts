import type { Json } from "../../core/values/json.ts";
import { plural } from "../../core/values/plural.ts";
import type { Analysis } from "./analysis.ts";
import { findCyclicVersions } from "./anomalies/cyclic-versions.ts";
import { findLostUpdates } from "./anomalies/lost-updates.ts";
import { findRegisterReads } from "./anomalies/register-reads.ts";
import { findWrongShapes } from "./anomalies/wrong-shapes.ts";
import { findCycles } from "./cycles/find-cycles.ts";
import { crowdDoubt } from "./graph/crowds.ts";
import { graphOf } from "./graph/graph.ts";
import { type Overwrites, overwritesOf, registerEdges } from "./graph/register-edges.ts";
import { processEdges, realtimeEdges } from "./graph/time-edges.ts";
import { showJson } from "./input/show.ts";
import { isOmission, type TransactionHistory } from "./input/transaction-history.ts";
import { type Reads, resolveReads } from "./levels/resolve-reads.ts";
import { readBehind, registerReason } from "./proof/register-reasons.ts";
import { registerAccesses } from "./versions/register-accesses.ts";
import {
  keyOfVertex,
  type RegisterAssumptions,
  type RegisterOrder,
  registerOrder,
} from "./versions/register-order.ts";

/** Adds the reads and the version order from which the graph's edges were derived. */
export interface RegisterAnalysis extends Analysis {
  readonly reads: Reads;
  readonly order: RegisterOrder;
}

/**
 * Finds the anomalies of a register history. Reads of a value that two transactions wrote are skipped.
 * @param initial the initial value of every key, in addition to null.
 */
export function analyzeRegisters(
  history: TransactionHistory,
  assumptions: RegisterAssumptions,
  initial: Json,
): RegisterAnalysis {
  const reads = resolveReads(history, initial);
  const order = registerOrder(history, registerAccesses(history, reads), assumptions);
  const overwrites = overwritesOf(history, { order, reads });
  const graph = graphOf(history.transactionCount, [
    registerEdges(history, { order, reads }, overwrites),
    processEdges(history),
    realtimeEdges(history),
  ]);
  const evidence = { history, order, graph };
  return {
    reads,
    order,
    reasons: { ...evidence, reasonOf: (edge, names) => registerReason(evidence, edge, names) },
    plain: [
      ...findWrongShapes(history),
      ...(history.rows?.anomalies ?? []),
      ...findRegisterReads(history, reads),
      ...findLostUpdates(
        history,
        reads.ops.filter((op) => !isOmission(history, op)),
      ),
      ...findCyclicVersions(history, order),
    ],
    cycles: findCycles(graph, (edge) => isOmission(history, readBehind(evidence, edge))),
    doubt: whyInconclusive(history, overwrites),
  };
}

function whyInconclusive(
  history: TransactionHistory,
  { crowdedVersions }: Overwrites,
): string | null {
  const { duplicateWrites, keys } = history;
  if (duplicateWrites.length > 0)
    return `${plural(duplicateWrites.length, "value was", "values were")} written twice, so a read does not show which write it saw.`;
  const crowded = new Set([...crowdedVersions].map((vertex) => keyOfVertex(history, vertex)));
  return crowdDoubt([...crowded].map((key) => showJson(keys[key] ?? null)));
}
