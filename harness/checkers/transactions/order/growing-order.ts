import { IntList } from "../input/int-list.ts";

/** Marks the end of an edge list. */
const NO_EDGE = -1;
/** The label of a known edge, which depends on no choice. */
export const CERTAIN = -1;

export interface LabeledEdge {
  readonly from: number;
  readonly to: number;
  readonly detail: number;
  readonly label: number;
}

/** The edges at one of their two ends, as linked lists. */
interface Side {
  /** By vertex: its newest edge. */
  readonly heads: Int32Array;
  /** By edge: the next older edge of the same vertex. */
  readonly next: IntList;
  /** By edge: the vertex at its other end. */
  readonly ends: IntList;
}

/**
 * An acyclic graph that maintains a topological order as edges are added (Marchetti-Spaccamela, Nanni and Rohnert,
 * "Maintaining a topological order under edge insertions", 1996). An edge moves as few vertices as it can, and the others keep
 * their relative order. The most recent edges can be removed.
 */
export class GrowingOrder {
  /** By vertex: its position in the order. */
  readonly positions: Int32Array;
  /** By position: its vertex. */
  readonly vertices: Int32Array;
  /** The lowest position that has changed. The caller resets it. */
  firstChanged = Infinity;
  /** The number of vertices and edges visited. The caller resets it. */
  work = 0;
  readonly #out: Side;
  readonly #in: Side;
  readonly #details: IntList;
  readonly #labels: IntList;
  readonly #seenIn: Int32Array;
  readonly #cameBy: Int32Array;
  readonly #costs: Int32Array;
  #searches = 0;

  /** @param vertices the initial order. */
  constructor(vertices: Int32Array) {
    const { length } = vertices;
    this.vertices = vertices;
    this.positions = new Int32Array(length);
    for (let at = 0; at < length; at++) this.positions[vertices[at] as number] = at;
    const list = () => new IntList(4 * length);
    this.#out = { heads: new Int32Array(length).fill(NO_EDGE), next: list(), ends: list() };
    this.#in = { heads: new Int32Array(length).fill(NO_EDGE), next: list(), ends: list() };
    this.#details = list();
    this.#labels = list();
    this.#seenIn = new Int32Array(length);
    this.#cameBy = new Int32Array(length);
    this.#costs = new Int32Array(length);
  }

  get edgeCount(): number {
    return this.#labels.length;
  }

  /** Adds an edge and returns null. If it would close a cycle, returns the cycle with the fewest labels instead. */
  add(from: number, to: number, detail: number, label: number): readonly LabeledEdge[] | null {
    const { positions } = this;
    this.work++;
    if ((positions[from] as number) >= (positions[to] as number) && !this.#reorder(from, to))
      return [{ from, to, detail, label }, ...this.#cheapestPath(to, from)];
    link(this.#out, from, to);
    link(this.#in, to, from);
    this.#details.push(detail);
    this.#labels.push(label);
    return null;
  }

  /** Removes all but the first `edgeCount` edges. The order does not change. */
  takeBack(edgeCount: number): void {
    const [out, into] = [this.#out, this.#in];
    for (let edge = this.edgeCount - 1; edge >= edgeCount; edge--) {
      out.heads[into.ends.at(edge)] = out.next.at(edge);
      into.heads[out.ends.at(edge)] = into.next.at(edge);
    }
    for (const list of [out.next, out.ends, into.next, into.ends, this.#details, this.#labels])
      list.truncate(edgeCount);
  }

  /**
   * Moves the ancestors of `from` before `to`, or the descendants of `to` after `from`, whichever are fewer. Returns false if
   * `to` reaches `from`.
   */
  #reorder(from: number, to: number): boolean {
    const { positions, vertices } = this;
    const [low, high] = [positions[to] as number, positions[from] as number];
    const ancestors = this.#reached(this.#in, from, to, Infinity);
    if (ancestors === null) return false;
    const descendants = this.#reached(this.#out, to, from, ancestors.length);
    const moved = (descendants ?? ancestors).map((vertex) => positions[vertex] as number);
    const [start, step] = descendants === null ? [high, -1] : [low, 1];
    moved.sort((a, b) => step * (a - b));
    const held = moved.map((at) => vertices[at] as number);
    let free = start;
    const place = (vertex: number) => {
      vertices[free] = vertex;
      positions[vertex] = free;
      free += step;
    };
    for (let at = start, next = 0; at >= low && at <= high; at += step)
      if (at === moved[next]) next++;
      else place(vertices[at] as number);
    held.forEach(place);
    this.firstChanged = Math.min(this.firstChanged, low);
    this.work += high - low;
    return true;
  }

  /** The vertices that `start` reaches, up to the position of `end`. Null if it reaches `end`, or `limit` vertices. */
  #reached(
    { ends, heads, next }: Side,
    start: number,
    end: number,
    limit: number,
  ): number[] | null {
    const { positions } = this;
    const bound = positions[end] as number;
    const sign = Math.sign(bound - (positions[start] as number));
    const search = ++this.#searches;
    const found = [start];
    for (const vertex of found) {
      if (vertex === end || found.length >= limit) return null;
      for (let edge = heads[vertex] as number; edge !== NO_EDGE; edge = next.at(edge)) {
        const other = ends.at(edge);
        this.work++;
        if (this.#seenIn[other] === search || sign * ((positions[other] as number) - bound) > 0)
          continue;
        this.#seenIn[other] = search;
        found.push(other);
      }
    }
    return found;
  }

  /** The path with the fewest labels, by breadth-first search in which known edges cost nothing. */
  #cheapestPath(start: number, end: number): readonly LabeledEdge[] {
    const { ends, heads, next } = this.#out;
    const last = this.positions[end] as number;
    const search = ++this.#searches;
    this.#seenIn[start] = search;
    this.#costs[start] = 0;
    for (let cost = 0, level = [start]; level.length > 0; cost++) {
      const costlier: number[] = [];
      for (const vertex of level) {
        if (vertex === end) return this.#pathBack(start, end);
        if ((this.#costs[vertex] as number) < cost) continue;
        for (let edge = heads[vertex] as number; edge !== NO_EDGE; edge = next.at(edge)) {
          const to = ends.at(edge);
          const costTo = this.#labels.at(edge) === CERTAIN ? cost : cost + 1;
          this.work++;
          if ((this.positions[to] as number) > last) continue;
          if (this.#seenIn[to] === search && (this.#costs[to] as number) <= costTo) continue;
          this.#seenIn[to] = search;
          this.#costs[to] = costTo;
          this.#cameBy[to] = edge;
          (costTo === cost ? level : costlier).push(to);
        }
      }
      level = costlier;
    }
    throw new Error("the path that was just found is missing");
  }

  #pathBack(start: number, end: number): readonly LabeledEdge[] {
    const path: LabeledEdge[] = [];
    for (let to = end; to !== start; ) {
      const edge = this.#cameBy[to] as number;
      const from = this.#in.ends.at(edge);
      path.push({ from, to, detail: this.#details.at(edge), label: this.#labels.at(edge) });
      to = from;
    }
    return path.reverse();
  }
}

function link({ ends, heads, next }: Side, vertex: number, other: number): void {
  next.push(heads[vertex] as number);
  heads[vertex] = ends.length;
  ends.push(other);
}
