import type { Json } from "../../../core/values/json.ts";
import { joinText, text } from "../../../core/verdicts/text.ts";
import { shortestPath } from "../../graph/cycles.ts";
import type { Graph } from "../graph/graph.ts";
import { successorsOf } from "../graph/successors.ts";
import { showJson } from "../input/show.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { versionReason } from "../proof/register-reasons.ts";
import type { CyclicVersions, RegisterOrder } from "../versions/register-order.ts";
import type { PlainAnomaly } from "./anomaly.ts";

/** Keys whose version order has a cycle under the per-key assumptions. */
export function findCyclicVersions(
  history: TransactionHistory,
  order: RegisterOrder,
): readonly PlainAnomaly[] {
  return order.cyclic.map((cyclic): PlainAnomaly => {
    const key = history.keys[cyclic.key] as Json;
    return {
      name: "cyclic-versions",
      transactions: [],
      key,
      explain: (name) => {
        const evidence = { ...order, graph: cyclic.graph };
        const steps = edgesOfCycle(cyclic).map((at) => versionReason(history, evidence, at, name));
        return text`the versions of ${showJson(key)} form a cycle: ${joinText(steps, "; ")}.`;
      },
    };
  });
}

/** The shortest cycle through the `start` version, as edge indexes. */
function edgesOfCycle({ components, graph, start }: CyclicVersions): readonly number[] {
  const path =
    shortestPath(successorsOf(graph), start, start, (to) => components[to] === components[start]) ??
    [];
  return path
    .slice(1)
    .map((to, i) =>
      edgeIndexesFrom(graph, path[i] as number).find((at) => graph.targets[at] === to),
    ) as number[];
}

function edgeIndexesFrom({ starts }: Graph, vertex: number): readonly number[] {
  const first = starts[vertex] as number;
  return Array.from({ length: (starts[vertex + 1] as number) - first }, (_, i) => first + i);
}
