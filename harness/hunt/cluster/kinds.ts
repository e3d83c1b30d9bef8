// The kinds of runs. A simulated run is small, and has one kind. On real nodes, each phase has one. See ../README.md.

import type { EpisodeId, Theme } from "../../nemesis/episodes/catalog.ts";

export type Range = readonly [least: number, most: number];

/** Where episodes come from: a theme or an episode of the catalog, or one of the sources in `phases.ts`. */
export type Source =
  | Theme
  | EpisodeId
  | "chains"
  | "interrupted elections"
  | "no fault"
  | "untried"
  | "untried retries"
  | "variations";

export interface RunKind {
  readonly name: string;
  /** Its weight in the work of a hunt: for a simulated cluster, a simulated single node, and real nodes. */
  readonly shares: readonly [cluster: number, single: number, real: number];
  /** With their weights. A kind is left out while it can use none of them. */
  readonly sources: Readonly<Partial<Record<Source, number>>>;

  // The other fields apply only in the simulator.

  /** An episode that the kind needs. It comes second, when the workloads have built up some state. */
  readonly mainEpisode?: EpisodeId;
  /** With the size `smallest`, these are divided among the nodes. */
  readonly episodes: Range;
  /** `varied` is any size with several nodes. */
  readonly size: "usual" | "varied" | "smallest" | "any";
  /**
   * - `light`: volleys of a few workloads.
   * - `wide`: volleys of all workloads with lasting state, and a few bursts.
   * - `bursts`: a light load, and a burst with each episode.
   * - `emptying`: one workload, which deletes all its keys.
   * - `steady`: one workload at a steady rate, with stalls at code sites.
   */
  readonly load: "light" | "wide" | "bursts" | "emptying" | "steady";
  /** The share of its runs in which nodes work in batches. That is faster, but hides brief states. Default: 0. */
  readonly batches?: number;
  /** The share of its episodes and audits that may restart nodes without needing to. Default: 1. */
  readonly restarts?: number;
  /** The writes that a lagging node misses. Default: {@link USUAL_LAG}. */
  readonly lag?: Range;
  /** The keys of a steady load. */
  readonly keys?: Range;
}

/** A server with stress values cuts its log after about a hundred writes. */
export const USUAL_LAG: Range = [220, 320];
const FIRST = Number.POSITIVE_INFINITY;
const RACES = { episodes: [8, 8], size: "smallest", load: "steady", keys: [1, 4] } as const;

/** If a run of another kind has too few episodes to pay for its start, it goes on with these. */
export const MIXED: RunKind = {
  name: "mixed",
  shares: [6, 4, 30],
  sources: {
    chains: 6,
    "untried retries": 6,
    "bare majorities": 2,
    "single faults": 1,
    "overlapping faults": 1,
    "late messages": 1,
    "admin operations": 1,
    crashes: 1,
    retries: 1,
  },
  episodes: [3, 6],
  size: "varied",
  load: "wide",
  batches: 1 / 2,
  restarts: 1 / 2,
};

export const KINDS: readonly RunKind[] = [
  {
    name: "basics",
    shares: [FIRST, FIRST, FIRST],
    sources: { basics: 1 },
    episodes: [10, 10],
    size: "usual",
    load: "wide",
    batches: 1,
    restarts: 0,
  },
  { ...MIXED, name: "first retries", shares: [0, 0, FIRST], sources: { "untried retries": 1 } },
  {
    name: "first tries",
    shares: [8, 10, 60],
    sources: { "untried retries": FIRST, untried: 1 },
    episodes: [4, 8],
    size: "usual",
    load: "wide",
    batches: 3 / 4,
  },
  {
    name: "elections",
    shares: [44, 0, 32],
    sources: {
      chains: 8,
      "interrupted elections": 2,
      "stale leaders": 2,
      "laggard-needed-for-election": 2,
    },
    episodes: [6, 12],
    size: "varied",
    load: "light",
    batches: 7 / 8,
    restarts: 1 / 8,
  },
  {
    name: "busy crashes",
    shares: [20, 12, 6],
    sources: {
      crashes: 2,
      "shared-node-loses-power": 2,
      "node-loses-power-on-slow-disk": 2,
      "all-lose-power-on-slow-disk": 1,
      "crash-during-maintenance": 1,
      "restart-after-maintenance": 1,
    },
    episodes: [3, 6],
    size: "usual",
    load: "bursts",
    batches: 1 / 2,
  },
  {
    // A node writes its most delicate state while it joins a new leader.
    name: "crashes in recovery",
    shares: [14, 0, 0],
    sources: { "crash-during-failover": 3, "crash-during-recovery": 1 },
    episodes: [4, 8],
    size: "usual",
    load: "light",
    batches: 1 / 2,
  },
  {
    name: "storage",
    shares: [6, 32, 4],
    sources: { "every I/O site": 10, disks: 2, "torn writes": 1, "restart-after-maintenance": 1 },
    episodes: [12, 30],
    size: "smallest",
    load: "wide",
  },
  {
    name: "disk errors",
    shares: [2, 14, 0],
    sources: { "disk errors": 2, "failed reads": 3 },
    episodes: [8, 30],
    size: "smallest",
    load: "wide",
  },
  {
    name: "empty store",
    shares: [1, 8, 0],
    sources: { "restart-after-maintenance": 3, "brief-restart": 1 },
    episodes: [12, 20],
    size: "smallest",
    load: "emptying",
    batches: 1 / 2,
  },
  {
    name: "catch-up",
    shares: [7, 0, 4],
    sources: { "lagging nodes": 1 },
    episodes: [2, 3],
    size: "varied",
    load: "wide",
    batches: 7 / 8,
    restarts: 1 / 2,
    lag: [120, 1_200],
  },
  {
    // Without stress values, logs are commonly cut after some thousands of entries.
    name: "long lag",
    shares: [30, 0, 0],
    mainEpisode: "catch-up-from-snapshot",
    sources: { chains: 2, maintenance: 1, "brief-restart": 1 },
    episodes: [3, 4],
    size: "usual",
    load: "wide",
    batches: 1,
    restarts: 1 / 8,
    lag: [5_500, 6_500],
  },
  {
    name: "members and leaders",
    shares: [18, 0, 4],
    // A node acts on its own idea of the members only while it leads.
    sources: { "changing members": 2, "admin operations": 1, "leader-isolated": 2 },
    episodes: [6, 12],
    size: "varied",
    load: "light",
    batches: 7 / 8,
    restarts: 1 / 2,
  },
  { ...RACES, name: "races", shares: [6, 16, 4], sources: { "no fault": 1 } },
  { ...RACES, name: "races in maintenance", shares: [3, 8, 8], sources: { maintenance: 1 } },
  {
    ...RACES,
    name: "races at restarts",
    shares: [3, 12, 0],
    sources: { "brief-restart": 3, "crash-during-maintenance": 1 },
    // Damage on disk shows only after a restart, so no later write may cover it up.
    keys: [6, 24],
  },
  {
    ...RACES,
    name: "races in elections",
    shares: [5, 0, 0],
    sources: { "brief-leader-change": 1 },
    size: "usual",
  },
  {
    name: "variations",
    shares: [4, 4, 4],
    sources: { variations: 1 },
    episodes: [4, 8],
    size: "usual",
    load: "wide",
    batches: 3 / 4,
  },
  MIXED,
];
