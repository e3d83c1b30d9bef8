import type { Successors } from "../../graph/topological.ts";
import type { Graph } from "./graph.ts";

/** Adapts a graph for traversals that ignore edge kinds. */
export function successorsOf({ starts, targets }: Pick<Graph, "starts" | "targets">): Successors {
  return {
    nodeCount: starts.length - 1,
    forEach: (from, visit) => {
      const end = starts[from + 1] as number;
      for (let at = starts[from] as number; at < end; at++) visit(targets[at] as number);
    },
  };
}
