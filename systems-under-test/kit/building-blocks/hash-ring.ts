import { assert } from "../../../harness/core/assert.ts";
import type { NodeId } from "../../../harness/core/ids.ts";
import { deriveSeed } from "../../../harness/core/random.ts";
import { partitionPoint } from "../../../harness/core/values/binary-search.ts";
import { keyPosition } from "./key-position.ts";

interface Point {
  readonly position: number;
  readonly node: NodeId;
}

/**
 * Consistent hashing with virtual nodes, which assigns keys to nodes (Karger et al. 1997; Dynamo, DeCandia et al. 2007,
 * section 4.2). A node's positions on the ring depend only on its name, so a node that joins or leaves moves only the
 * keys that it gains or gives up. Immutable.
 */
export class HashRing {
  /** Sorted by name. */
  readonly nodes: readonly NodeId[];
  readonly #virtualNodeCount: number;
  readonly #points: readonly Point[];

  /** @param virtualNodeCount positions per node. With 64, the largest share rarely exceeds 1.5 times the mean. */
  constructor(nodes: Iterable<NodeId>, virtualNodeCount: number) {
    assert(virtualNodeCount >= 1, `need at least 1 virtual node, got ${virtualNodeCount}`);
    this.nodes = [...new Set(nodes)].sort();
    this.#virtualNodeCount = virtualNodeCount;
    this.#points = this.nodes
      .flatMap((node) => pointsOf(node, virtualNodeCount))
      .sort((a, b) => a.position - b.position || (a.node < b.node ? -1 : 1));
  }

  /**
   * The first `count` distinct nodes clockwise from the key, or all nodes if there are fewer. The first node
   * coordinates, and the others store replicas.
   */
  preferenceList(key: string, count: number): readonly NodeId[] {
    const found: NodeId[] = [];
    const wanted = Math.min(count, this.nodes.length);
    const first = this.#firstFrom(keyPosition(key));
    for (let step = 0; found.length < wanted; step++) {
      const { node } = this.#points[(first + step) % this.#points.length] as Point;
      if (!found.includes(node)) found.push(node);
    }
    return found;
  }

  with(node: NodeId): HashRing {
    return new HashRing([...this.nodes, node], this.#virtualNodeCount);
  }

  without(node: NodeId): HashRing {
    return new HashRing(
      this.nodes.filter((other) => other !== node),
      this.#virtualNodeCount,
    );
  }

  /** The index of the first point at or after `position`. Callers wrap around past the last point. */
  #firstFrom(position: number): number {
    const isBefore = (at: number) => (this.#points[at] as Point).position < position;
    return partitionPoint(0, this.#points.length, isBefore);
  }
}

function pointsOf(node: NodeId, count: number): readonly Point[] {
  return Array.from({ length: count }, (_, nth) => ({
    position: deriveSeed(0, "ring", node, nth),
    node,
  }));
}
