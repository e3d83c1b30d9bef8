/** Edge kinds. Every edge means that its source transaction precedes its target. */
export const WW = 0;
export const WR = 1;
export const RW = 2;
export const PROCESS = 3;
export const REALTIME = 4;

/** Whether this is a time edge: process order or real-time order. */
export function isTime(kind: number): boolean {
  return kind >= PROCESS;
}

/** The bit of a kind in a set of kinds. */
export function bitOf(kind: number): number {
  return 1 << kind;
}

/** The detail of an edge that its kind fully explains. */
export const NO_DETAIL = -1;

/**
 * A directed graph in compressed sparse rows. Vertex `v` has the edges `starts[v]` to `starts[v + 1] - 1`, in insertion
 * order.
 */
export interface Graph {
  readonly vertexCount: number;
  readonly starts: Int32Array;
  readonly targets: Int32Array;
  readonly kinds: Uint8Array;
  /** The evidence for an edge: the later version (ww), or the read operation (wr, rw). */
  readonly details: Int32Array;
}

/** An edge: its source vertex and its index in the graph's arrays. */
export interface Edge {
  readonly from: number;
  readonly at: number;
}

export type AddEdge = (from: number, to: number, kind: number, detail: number) => void;

/** Passes its edges to `add`. Every call must produce the same edges in the same order. */
export type EdgeSource = (add: AddEdge) => void;

/**
 * Builds a graph from the edges of these sources, in order, without self-loops.
 *
 * Each source runs twice: to count the edges, then to store them. An intermediate list would be four times the size of
 * a long history's graph, and would trigger a full garbage collection each time it grew.
 */
export function graphOf(vertexCount: number, sources: readonly EdgeSource[]): Graph {
  const starts = new Int32Array(vertexCount + 1);
  for (const each of sources)
    each((from, to) => {
      if (from !== to) starts[from + 1] = (starts[from + 1] as number) + 1;
    });
  for (let vertex = 0; vertex < vertexCount; vertex++)
    starts[vertex + 1] = (starts[vertex + 1] as number) + (starts[vertex] as number);
  const edgeCount = starts[vertexCount] as number;
  const targets = new Int32Array(edgeCount);
  const kinds = new Uint8Array(edgeCount);
  const details = new Int32Array(edgeCount);
  const next = starts.slice();
  for (const each of sources)
    each((from, to, kind, detail) => {
      if (from === to) return;
      const at = next[from] as number;
      next[from] = at + 1;
      targets[at] = to;
      kinds[at] = kind;
      details[at] = detail;
    });
  return { vertexCount, starts, targets, kinds, details };
}
