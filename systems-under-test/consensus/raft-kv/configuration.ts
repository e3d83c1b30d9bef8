import { assert } from "../../../harness/core/assert.ts";
import type { NodeId } from "../../../harness/core/ids.ts";

/**
 * The voting members. While `next` is set, every decision needs majorities of both `voters` and `next`: joint consensus
 * (Raft paper, section 6; dissertation, section 4.3).
 */
export type Configuration = {
  readonly voters: readonly NodeId[];
  readonly next: readonly NodeId[] | null;
};

/** The configuration for an empty log: the first `count` nodes in numeric order. It is the same on all nodes. */
export function initialConfiguration(
  nodes: readonly NodeId[],
  count: number | null,
): Configuration {
  const inOrder = [...nodes].sort(byNumber);
  return { voters: inOrder.slice(0, count ?? inOrder.length), next: null };
}

export function isVoter({ voters, next }: Configuration, node: NodeId): boolean {
  return voters.includes(node) || (next?.includes(node) ?? false);
}

/** Whether `agree` holds for a quorum: a majority of `voters` and, in joint consensus, of `next`. */
export function hasQuorum(configuration: Configuration, agree: (node: NodeId) => boolean): boolean {
  return reachedByQuorum(configuration, (node) => (agree(node) ? 1 : 0)) === 1;
}

/** The largest number that a quorum has reached. */
export function reachedByQuorum(
  { voters, next }: Configuration,
  numberOf: (node: NodeId) => number,
): number {
  const reached = majorityReaches(voters, numberOf);
  return next ? Math.min(reached, majorityReaches(next, numberOf)) : reached;
}

/** A reused buffer, because leaders compute this after every follower response. */
const numbers: number[] = [];

function majorityReaches(nodes: readonly NodeId[], numberOf: (node: NodeId) => number): number {
  if (numbers.length > nodes.length) numbers.length = nodes.length;
  for (let i = 0; i < nodes.length; i++) numbers[i] = numberOf(nodes[i] as NodeId);
  return reachedByMajority(numbers);
}

/** The largest number that more than half of `values` reach. */
export function reachedByMajority(values: readonly number[]): number {
  return reachedBy(Math.floor(values.length / 2) + 1, values);
}

/** The largest number that `count` of `values` reach. */
export function reachedBy(count: number, values: readonly number[]): number {
  let reached: number | null = null;
  for (const value of values) {
    if (reached !== null && value <= reached) continue;
    if (countReaching(value, values) >= count) reached = value;
  }
  assert(reached !== null, () => `need at least ${count} values, got ${values.length}`);
  return reached;
}

function countReaching(limit: number, values: readonly number[]): number {
  let count = 0;
  for (const value of values) if (value >= limit) count++;
  return count;
}

function byNumber(left: NodeId, right: NodeId): number {
  if (left.length !== right.length) return left.length - right.length;
  return left < right ? -1 : 1;
}
