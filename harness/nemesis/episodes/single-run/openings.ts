// A run has time for about ten episodes, so it starts with those that suit its kind of system, in this order.

import type { EpisodeName } from "../catalog.ts";

export const WITH_LEADERS: readonly EpisodeName[] = [
  "a paused leader resumes to stale responses",
  "the leader is deposed on slow links",
  "all nodes recover on slow links",
  "the leader fails while a minority lags",
  "the leader gets no responses",
  "all nodes crash",
  "all nodes crash twice",
  "all nodes crash",
  "a paused leader resumes to stale responses",
  "the leader is deposed on slow links",
];

export const LEADERLESS: readonly EpisodeName[] = [
  "nodes crash again and again",
  "all nodes crash during a partition",
  "a minority crashes",
  "a minority has slow links",
  "all nodes crash on slow links",
  "all nodes crash during a partition",
  "a majority restarts while the rest is down",
  "a partition on slow links",
  "a few nodes are paused",
  "all nodes restart",
];

/** For leaderless replicas with power loss enabled. Their bugs appear when the replicas have diverged. */
export const REPLICAS: readonly EpisodeName[] = [
  "a minority loses power during a pause",
  "a partition on slow links",
  "all nodes lose power briefly",
  "a minority has slow links",
  "a majority restarts while the rest is down",
  "a partition on slow links",
  "all nodes lose power briefly",
  "a partition on slow links",
  "a minority crashes",
  ...LEADERLESS,
];

/** For shards with power loss enabled. Each loss interrupts one step of a few requests, so it takes many losses. */
export const SHARDS: readonly EpisodeName[] = [
  "a minority loses power twice",
  "a majority serves before the rest can tell it a decision",
  "a partition and a pause on slow links",
  "a majority loses messages whose senders then fail",
  "a minority loses power twice",
  "a majority serves before the rest can tell it a decision",
  "a majority loses messages whose senders then fail",
  "a minority loses power twice",
  ...LEADERLESS,
];
