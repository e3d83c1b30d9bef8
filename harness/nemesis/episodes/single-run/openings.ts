// A run has time for about ten episodes, so it starts with those that suit its kind of system, in this order.

import type { EpisodeId } from "../catalog.ts";

export const WITH_LEADERS: readonly EpisodeId[] = [
  "leader-resumes-to-stale-responses",
  "leader-deposed-on-slow-links",
  "all-recover-on-slow-links",
  "leader-fails-minority-lags",
  "leader-deaf",
  "all-crash",
  "all-crash-twice",
  "all-crash",
  "leader-resumes-to-stale-responses",
  "leader-deposed-on-slow-links",
];

export const LEADERLESS: readonly EpisodeId[] = [
  "repeated-crashes",
  "all-crash-during-partition",
  "minority-crashes",
  "minority-slow-links",
  "all-crash-on-slow-links",
  "all-crash-during-partition",
  "majority-restarts-alone",
  "partition-on-slow-links",
  "minority-paused",
  "all-restart",
];

/** For leaderless replicas with power loss enabled. Their bugs appear when the replicas have diverged. */
export const REPLICAS: readonly EpisodeId[] = [
  "minority-loses-power-during-pause",
  "partition-on-slow-links",
  "all-lose-power",
  "minority-slow-links",
  "majority-restarts-alone",
  "partition-on-slow-links",
  "all-lose-power",
  "partition-on-slow-links",
  "minority-crashes",
  ...LEADERLESS,
];

/** For shards with power loss enabled. Each loss interrupts one step of a few requests, so it takes many losses. */
export const SHARDS: readonly EpisodeId[] = [
  "minority-loses-power-twice",
  "majority-serves-alone",
  "partition-and-pause-on-slow-links",
  "majority-loses-messages",
  "minority-loses-power-twice",
  "majority-serves-alone",
  "majority-loses-messages",
  "minority-loses-power-twice",
  ...LEADERLESS,
];
