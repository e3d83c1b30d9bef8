import { Graph } from "../../graph/graph.ts";
import { topological } from "../../graph/topological.ts";
import type { WorkBudget } from "../complete/work-budget.ts";
import type { Constraints } from "./constraints.ts";
import type { Times } from "./recorded-order.ts";

/** The reachability matrix of this many vertices takes 128 MB. */
const MOST_VERTICES = 32_768;

/** Advice for a search. The search verifies it, so it need not be right. */
export interface Guide {
  readonly times: Times;
  /** Pairs of versions, as a flat list. Given the earlier pairs, the opposite order of each closes a cycle. */
  readonly forced: readonly number[];
}

/**
 * A guide for a history whose recorded order is of no use. It repeatedly adds the orders of two writes whose opposite would close
 * a cycle, as Cobra does (Tan et al., OSDI 2020), in quadratic time and memory. A transaction's time is then the number of its
 * predecessors minus the number of its successors. Null if the budget is too small.
 */
export function infer(constraints: Constraints, budget: WorkBudget): Guide | null {
  const { accessCount, keyCount, keys, owners, versions } = constraints.part;
  const count = constraints.known(() => undefined);
  if (count > MOST_VERTICES) return null;
  const graph = new Graph(count);
  constraints.known((from, to) => graph.add(from, to));
  const writes = Array.from({ length: keyCount }, (): number[] => []);
  for (let access = 0; access < accessCount; access++)
    if (versions[access] === access) writes[keys[access] as number]?.push(access);
  const pairCount = writes.reduce((sum, { length }) => sum + length * length, 0);
  const words = Math.ceil(count / 32);
  if (!budget.has(pairCount + count * words)) return null;
  const reach = new Uint32Array(count * words);
  const reaches = (from: number, to: number) =>
    (((reach[from * words + (to >> 5)] as number) >>> (to & 31)) & 1) === 1;
  const isPossible = (first: number, second: number) => {
    let isFree = true;
    constraints.order(first, second, (from, to) => {
      isFree &&= !reaches(to, from);
    });
    return isFree;
  };
  const commitOf = (write: number) => constraints.commitOf(owners[write] as number);
  const precedes = (first: number, second: number) => reaches(commitOf(first), commitOf(second));
  const forced: number[] = [];
  const force = (first: number, second: number) => {
    let isNew = false;
    constraints.order(first, second, (from, to) => {
      if (reaches(from, to)) return;
      graph.add(from, to);
      isNew = true;
    });
    if (isNew) forced.push(first, second);
  };
  for (let before = -1; forced.length > before && close(graph, reach); ) {
    before = forced.length;
    for (const [key, ofKey] of writes.entries())
      for (const second of ofKey) {
        if (!budget.spend(ofKey.length + words, 16 * forced.length)) return null;
        // The latest of the earlier versions are enough: the others precede one of them.
        let latest: number[] = [];
        for (const first of ofKey)
          if (
            first !== second &&
            !isPossible(second, first) &&
            !latest.some((it) => precedes(first, it))
          )
            latest = [...latest.filter((it) => !precedes(it, first)), first];
        for (const first of latest.length > 0 ? latest : [accessCount + key]) force(first, second);
      }
  }
  return { times: timesFrom(constraints, reach, words), forced };
}

function timesFrom(constraints: Constraints, reach: Uint32Array, words: number): Times {
  const { transactions } = constraints.part;
  const balance = new Float64Array(reach.length / words);
  reach.forEach((word, at) => {
    const from = Math.floor(at / words);
    for (let bits = word | 0; bits !== 0; bits &= bits - 1) {
      const to = 32 * (at % words) + 31 - Math.clz32(bits & -bits);
      balance[to] = (balance[to] as number) + 1;
      balance[from] = (balance[from] as number) - 1;
    }
  });
  const timeOf = (vertex: number) => balance[vertex] as number;
  return {
    begins: Float64Array.from(transactions, (_, each) => timeOf(constraints.snapshotOf(each))),
    ends: Float64Array.from(transactions, (_, each) => timeOf(constraints.commitOf(each))),
  };
}

/** Extends the matrix to the transitive closure of the graph. Returns false, and changes nothing, if there is a cycle. */
function close(graph: Graph, reach: Uint32Array): boolean {
  const sorted = topological(graph);
  if ("cyclic" in sorted) return false;
  const words = reach.length / graph.nodeCount;
  for (const vertex of sorted.order.toReversed()) {
    const row = vertex * words;
    const own = row + (vertex >> 5);
    reach[own] = (reach[own] as number) | (1 << (vertex & 31));
    graph.forEach(vertex, (next) => {
      for (let word = 0; word < words; word++)
        reach[row + word] = (reach[row + word] as number) | (reach[next * words + word] as number);
    });
  }
  return true;
}
