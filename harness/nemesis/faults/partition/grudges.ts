import type { Grudge } from "../../../cluster/cluster.ts";
import { assertNever } from "../../../core/assert.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Random } from "../../../core/random.ts";

/** Partition shapes that depend only on the list of nodes, not on their roles. */
export const SHAPES = [
  "one",
  "majority",
  "minority-third",
  "halves",
  "majorities-ring",
  "bridge",
  "one-way",
] as const;
export type Shape = (typeof SHAPES)[number];

/** A network partition. */
export interface Partition {
  readonly grudge: Grudge;
  /** The affected nodes, in cluster order: the smaller side, the half that drops messages, or all nodes in a ring. */
  readonly nodes: readonly NodeId[];
  /** A one-line description, such as `{n1 n2} | {n3 n4 n5}`. */
  readonly description: string;
}

/** Larger clusters get a balanced random ring, as in Jepsen's `majorities-ring`. */
const EXACT_RING_MAX_NODES = 5;

/** A random ring is rejected if two nodes see the same majority. After this many attempts, use the exact ring. */
const RING_ATTEMPTS = 20;

/** A random partition of this shape, or null if the cluster is too small for it. */
export function partitionOf(
  shape: Shape,
  nodes: readonly NodeId[],
  random: Random,
): Partition | null {
  switch (shape) {
    case "one":
      return splitOff(1, nodes, random);
    case "majority":
      return splitOff(nodes.length - majorityOf(nodes.length), nodes, random);
    case "minority-third":
      return splitOff(Math.max(1, Math.floor((nodes.length - 1) / 3)), nodes, random);
    case "halves":
      return splitOff(Math.floor(nodes.length / 2), nodes, random);
    case "majorities-ring":
      return majoritiesRing(nodes, random);
    case "bridge":
      return bridge(nodes, random);
    case "one-way":
      return oneWay(nodes, random);
    default:
      return assertNever(shape);
  }
}

/** Partitions the nodes in `side` from all others. Returns null if either side is empty. */
export function splitBetween(
  nodes: readonly NodeId[],
  side: ReadonlySet<NodeId>,
): Partition | null {
  const inside = nodes.filter((node) => side.has(node));
  const outside = nodes.filter((node) => !side.has(node));
  if (inside.length === 0 || outside.length === 0) return null;
  return {
    grudge: grudgeWhere(nodes, (to, from) => side.has(to) === side.has(from)),
    nodes: inside,
    description: `${braced(inside)} | ${braced(outside)}`,
  };
}

/** The smallest number of nodes that is more than half of them. */
export function majorityOf(nodeCount: number): number {
  return Math.floor(nodeCount / 2) + 1;
}

function splitOff(count: number, nodes: readonly NodeId[], random: Random): Partition | null {
  return splitBetween(nodes, new Set(random.shuffle(nodes).slice(0, count)));
}

/**
 * Every node sees a majority that includes itself, and no two nodes see the same majority. Up to five nodes form a ring
 * in which each node sees its nearest neighbors. In larger clusters, links are added one at a time between the
 * least-connected nodes, so the majorities are random and link counts differ by at most one or two.
 */
function majoritiesRing(nodes: readonly NodeId[], random: Random): Partition | null {
  if (nodes.length < 3) return null;
  const visible =
    (nodes.length > EXACT_RING_MAX_NODES ? balancedRing(nodes, random) : null) ??
    exactRing(random.shuffle(nodes));
  const views = nodes.map((node) => `${node} sees ${braced(nodes.filter(sees(visible, node)))}`);
  return {
    grudge: grudgeWhere(nodes, (to, from) => sees(visible, to)(from)),
    nodes,
    description: views.join(", "),
  };
}

type Visibility = ReadonlyMap<NodeId, ReadonlySet<NodeId>>;

function sees(visible: Visibility, to: NodeId): (from: NodeId) => boolean {
  return (from) => visible.get(to)?.has(from) === true;
}

/** Each node sees the majority centered on it. If each node keeps an even number of links, all links are two-way. */
function exactRing(ring: readonly NodeId[]): Visibility {
  const majority = majorityOf(ring.length);
  const before = Math.floor(majority / 2);
  return new Map(
    ring.map((node, position) => {
      const first = position - before + ring.length;
      const window = Array.from({ length: majority }, (_, i) => ring[(first + i) % ring.length]);
      return [node, new Set(window.filter((other) => other !== undefined))];
    }),
  );
}

function balancedRing(nodes: readonly NodeId[], random: Random): Visibility | null {
  for (let attempt = 0; attempt < RING_ATTEMPTS; attempt++) {
    const visible = balancedLinks(nodes, random);
    const views = new Set([...visible.values()].map((view) => [...view].sort().join(" ")));
    if (views.size === nodes.length) return visible;
  }
  return null;
}

/** Repeatedly links the least-connected node to its least-connected non-neighbor, until all nodes see a majority. */
function balancedLinks(nodes: readonly NodeId[], random: Random): Visibility {
  const visible = new Map(nodes.map((node) => [node, new Set([node])]));
  const leastLinked = (candidates: readonly NodeId[]) =>
    random
      .shuffle(candidates)
      .map((node) => ({ node, links: visible.get(node) ?? new Set<NodeId>() }))
      .reduce((least, other) => (other.links.size < least.links.size ? other : least));
  for (;;) {
    const fewestLinks = leastLinked(nodes);
    if (fewestLinks.links.size >= majorityOf(nodes.length)) return visible;
    const partner = leastLinked(nodes.filter((node) => !fewestLinks.links.has(node)));
    fewestLinks.links.add(partner.node);
    partner.links.add(fewestLinks.node);
  }
}

/** Two halves that cannot reach each other, plus one node that is connected to both. */
function bridge(nodes: readonly NodeId[], random: Random): Partition | null {
  const [middle, ...others] = random.shuffle(nodes);
  if (middle === undefined || others.length < 2) return null;
  const left = new Set(others.slice(0, Math.floor(others.length / 2)));
  const onLeft = nodes.filter((node) => left.has(node));
  const onRight = nodes.filter((node) => node !== middle && !left.has(node));
  return {
    grudge: grudgeWhere(
      nodes,
      (to, from) => to === middle || from === middle || left.has(to) === left.has(from),
    ),
    nodes: nodes.filter((node) => node !== middle),
    description: `${braced(onLeft)} - ${middle} - ${braced(onRight)}`,
  };
}

/** A random half of the nodes can send to the other half, but cannot receive from it. */
function oneWay(nodes: readonly NodeId[], random: Random): Partition | null {
  if (nodes.length < 2) return null;
  const half = random.chance(1, 2) ? Math.floor(nodes.length / 2) : Math.ceil(nodes.length / 2);
  const dropping = new Set(random.shuffle(nodes).slice(0, half));
  const droppingNodes = nodes.filter((node) => dropping.has(node));
  const others = nodes.filter((node) => !dropping.has(node));
  return {
    grudge: grudgeWhere(nodes, (to, from) => !dropping.has(to) || dropping.has(from)),
    nodes: droppingNodes,
    description: `${braced(droppingNodes)} drops messages from ${braced(others)}, but can send`,
  };
}

/** The grudge that leaves open exactly the links for which `isOpen` is true. A node can always reach itself. */
function grudgeWhere(
  nodes: readonly NodeId[],
  isOpen: (to: NodeId, from: NodeId) => boolean,
): Grudge {
  const grudge = new Map<NodeId, ReadonlySet<NodeId>>();
  for (const to of nodes) {
    const blocked = nodes.filter((from) => from !== to && !isOpen(to, from));
    if (blocked.length > 0) grudge.set(to, new Set(blocked));
  }
  return grudge;
}

function braced(nodes: readonly NodeId[]): string {
  return `{${nodes.join(" ")}}`;
}
