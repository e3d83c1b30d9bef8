import { grown } from "../../../graph/graph.ts";

/** Marks the end of an edge list. */
const NO_EDGE = -1;
/** The label of a known edge, which depends on no choice. */
export const CERTAIN = -1;

/**
 * An acyclic graph that maintains a topological order as edges are added (Pearce and Kelly, "A dynamic topological sort
 * algorithm for directed acyclic graphs", 2006). The most recent edges can be removed.
 */
export class GrowingOrder {
  /** By vertex: its position in the order. */
  readonly positions: Int32Array;
  readonly #out: Int32Array;
  readonly #in: Int32Array;
  #nextOut = new Int32Array(1_024);
  #nextIn = new Int32Array(1_024);
  #from = new Int32Array(1_024);
  #to = new Int32Array(1_024);
  #labels = new Int32Array(1_024);
  #edgeCount = 0;
  readonly #seenIn: Int32Array;
  readonly #cameBy: Int32Array;
  readonly #costs: Int32Array;
  #searches = 0;

  /** @param positions the initial order, by vertex. */
  constructor(positions: Int32Array) {
    this.positions = positions;
    this.#out = new Int32Array(positions.length).fill(NO_EDGE);
    this.#in = new Int32Array(positions.length).fill(NO_EDGE);
    this.#seenIn = new Int32Array(positions.length);
    this.#cameBy = new Int32Array(positions.length);
    this.#costs = new Int32Array(positions.length);
  }

  get edgeCount(): number {
    return this.#edgeCount;
  }

  /**
   * Adds an edge and returns null. If it would close a cycle, returns the labels of the cycle with the fewest labels
   * instead.
   */
  add(from: number, to: number, label: number): readonly number[] | null {
    if (from === to) return [];
    const { positions } = this;
    if ((positions[from] as number) > (positions[to] as number) && !this.#reorder(from, to))
      return this.#labelsOfPath(to, from);
    if (this.#edgeCount === this.#from.length) this.#grow();
    const edge = this.#edgeCount++;
    this.#from[edge] = from;
    this.#to[edge] = to;
    this.#labels[edge] = label;
    this.#nextOut[edge] = this.#out[from] as number;
    this.#out[from] = edge;
    this.#nextIn[edge] = this.#in[to] as number;
    this.#in[to] = edge;
    return null;
  }

  /** Removes all but the first `edgeCount` edges. The order does not change. */
  takeBack(edgeCount: number): void {
    while (this.#edgeCount > edgeCount) {
      const edge = --this.#edgeCount;
      this.#out[this.#from[edge] as number] = this.#nextOut[edge] as number;
      this.#in[this.#to[edge] as number] = this.#nextIn[edge] as number;
    }
  }

  /** Moves the descendants of `to` after the ancestors of `from`. Returns false if `to` reaches `from`. */
  #reorder(from: number, to: number): boolean {
    const { positions } = this;
    const later = this.#within(to, from);
    if (later === null) return false;
    const earlier = this.#backFrom(from, positions[to] as number);
    const by = (a: number, b: number) => (positions[a] as number) - (positions[b] as number);
    const moved = [...earlier.sort(by), ...later.sort(by)];
    const places = Int32Array.from(moved, (vertex) => positions[vertex] as number).sort();
    for (let at = 0; at < moved.length; at++) positions[moved[at] as number] = places[at] as number;
    return true;
  }

  /** The vertices that `start` reaches, up to the position of `end`. Null if it reaches `end`. */
  #within(start: number, end: number): number[] | null {
    const { positions } = this;
    const last = positions[end] as number;
    const search = ++this.#searches;
    const found = [start];
    this.#seenIn[start] = search;
    for (let head = 0; head < found.length; head++) {
      let edge = this.#out[found[head] as number] as number;
      for (; edge !== NO_EDGE; edge = this.#nextOut[edge] as number) {
        const next = this.#to[edge] as number;
        if (next === end) return null;
        if (this.#seenIn[next] === search || (positions[next] as number) > last) continue;
        this.#seenIn[next] = search;
        found.push(next);
      }
    }
    return found;
  }

  #backFrom(end: number, first: number): number[] {
    const { positions } = this;
    const search = ++this.#searches;
    const found = [end];
    this.#seenIn[end] = search;
    for (let head = 0; head < found.length; head++) {
      let edge = this.#in[found[head] as number] as number;
      for (; edge !== NO_EDGE; edge = this.#nextIn[edge] as number) {
        const next = this.#from[edge] as number;
        if (this.#seenIn[next] === search || (positions[next] as number) < first) continue;
        this.#seenIn[next] = search;
        found.push(next);
      }
    }
    return found;
  }

  /** The labels of the path with the fewest labels, by breadth-first search in which known edges cost nothing. */
  #labelsOfPath(start: number, end: number): readonly number[] {
    const last = this.positions[end] as number;
    const search = ++this.#searches;
    this.#seenIn[start] = search;
    this.#costs[start] = 0;
    for (let cost = 0, level = [start]; level.length > 0; cost++) {
      const next: number[] = [];
      for (const vertex of level) {
        if ((this.#costs[vertex] as number) < cost) continue;
        let edge = this.#out[vertex] as number;
        for (; edge !== NO_EDGE; edge = this.#nextOut[edge] as number) {
          const to = this.#to[edge] as number;
          const costTo = this.#labels[edge] === CERTAIN ? cost : cost + 1;
          if ((this.positions[to] as number) > last) continue;
          if (this.#seenIn[to] === search && (this.#costs[to] as number) <= costTo) continue;
          this.#seenIn[to] = search;
          this.#costs[to] = costTo;
          this.#cameBy[to] = edge;
          (costTo === cost ? level : next).push(to);
        }
      }
      if (this.#seenIn[end] === search && (this.#costs[end] as number) <= cost) break;
      level = next;
    }
    return this.#labelsBack(start, end);
  }

  #labelsBack(start: number, end: number): readonly number[] {
    const labels: number[] = [];
    for (let vertex = end; vertex !== start; ) {
      const edge = this.#cameBy[vertex] as number;
      const label = this.#labels[edge] as number;
      if (label !== CERTAIN) labels.push(label);
      vertex = this.#from[edge] as number;
    }
    return labels;
  }

  #grow(): void {
    this.#nextOut = grown(this.#nextOut);
    this.#nextIn = grown(this.#nextIn);
    this.#from = grown(this.#from);
    this.#to = grown(this.#to);
    this.#labels = grown(this.#labels);
  }
}
