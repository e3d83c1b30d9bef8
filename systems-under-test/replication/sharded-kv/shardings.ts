import { groupBy } from "../../../harness/core/history/history.ts";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Random } from "../../../harness/core/random.ts";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";
import { keyPosition, POSITION_COUNT } from "../../kit/building-blocks/key-position.ts";
import type { Shard } from "./messages.ts";
import type { ShardedSettings } from "./settings.ts";

/** Every sharding maps keys to positions, and a shard is an interval of positions. */
export interface Sharding {
  /** Null if this sharding cannot place the key. */
  positionOf(key: Json): number | null;
  /** The shards of a new cluster in order, as pairs of exclusive upper bound and owner. */
  initial(nodes: readonly NodeId[]): readonly (readonly [number, NodeId])[];
  /** Where to split a shard. @param recent the sorted positions of its last requests, which are not all equal. */
  cutsOf(shard: Shard, recent: readonly number[], random: Random): readonly number[];
  /** The name in responses and reports. @param key any key in the shard. */
  nameOf(shard: Shard, key: string): string;
}

const TOKENS_PER_NODE = 2;

const hash: Sharding = {
  positionOf: (key) => keyPosition(canonicalJson(key)),
  initial: (nodes) =>
    nodes.map((node, i) => [Math.floor(((i + 1) / nodes.length) * POSITION_COUNT), node]),
  cutsOf: ({ from, to }) => [from + Math.floor((to - from) / 2)],
  nameOf: ({ from, to }, key) =>
    to - from === 1 ? `key ${key}` : `hashes ${percent(from)} to ${percent(to)}`,
};

export const SHARDINGS: Readonly<Record<ShardedSettings["sharding"], Sharding>> = {
  /** As in Bigtable, a table starts as one tablet. The cut halves the tablet's load. */
  range: {
    positionOf: (key) =>
      typeof key === "number" && Number.isSafeInteger(key) && key >= 0 ? key : null,
    initial: (nodes) => nodes.slice(0, 1).map((node) => [POSITION_COUNT, node]),
    cutsOf(_, recent) {
      const median = recent[Math.floor(recent.length / 2)] ?? 0;
      return [median === recent[0] ? median + 1 : median];
    },
    nameOf({ from, to }) {
      if (to - from === 1) return `key ${from}`;
      return to === POSITION_COUNT ? `keys from ${from}` : `keys ${from} to ${to - 1}`;
    },
  },
  hash,
  /** As in Dynamo, a node owns the arc before each of its tokens. A split adds a random token. */
  ring: {
    ...hash,
    initial(nodes) {
      const tokens = nodes
        .flatMap((node) =>
          Array.from(
            { length: TOKENS_PER_NODE },
            (_, nth) => [keyPosition(`${node} token ${nth}`), node] as const,
          ),
        )
        .sort(([a], [b]) => a - b);
      return [...tokens, ...tokens.slice(0, 1).map(([, node]) => [POSITION_COUNT, node] as const)];
    },
    cutsOf: ({ from, to }, _, random) => [
      from + Math.floor((to - from) * (random.between(1, 999) / 1_000)),
    ],
  },
  /** A lookup table can place any key anywhere, so a split gives the hottest key an entry of its own. */
  directory: {
    ...hash,
    cutsOf(_, recent) {
      const byKey = [...groupBy(recent, (position) => position).values()];
      const hottest = byKey.sort((a, b) => b.length - a.length)[0]?.[0] ?? 0;
      return [hottest, hottest + 1];
    },
  },
};

export function contains({ from, to }: Shard, position: number): boolean {
  return from <= position && position < to;
}

/** Identifies one ownership of a shard. */
export function idOf({ epoch, from }: Shard): string {
  return `${from}@${epoch}`;
}

/** Whether every position is in at least one of the shards. */
export function coverEverything(shards: readonly Shard[]): boolean {
  let covered = 0;
  for (const { from, to } of shards.toSorted((a, b) => a.from - b.from))
    if (from <= covered) covered = Math.max(covered, to);
  return covered === POSITION_COUNT;
}

function percent(position: number): string {
  return `${((100 * position) / POSITION_COUNT).toFixed(2)}%`;
}
