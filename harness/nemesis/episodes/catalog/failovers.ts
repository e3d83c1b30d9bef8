// Episodes in which leaders are replaced, and messages are late.

import { SAME_NODE } from "../../../core/faults/episodes.ts";
import { FAULTS } from "../../faults/registry.ts";
import type { StepTemplate, Themes } from "../draw.ts";
import {
  ALL,
  ANY_CRASH,
  ANY_OUTAGE,
  ANY_TIME,
  BRIEF,
  BRIEF_PAUSE,
  FOLLOWERS,
  IN_SECONDS,
  KILL,
  LAG,
  PARTITION,
  PAUSE,
  POWER_LOSS,
  SLOW,
  SOON,
} from "./steps.ts";

const ANY_FAULT = [FAULTS.flatMap((it) => (it.isAdminOperation ? [] : it.name))];
const LEADER = ["leader", ["one", "minority"]];
const SIDES = [["halves", "majority"]];
const BEHIND_PARTITION: StepTemplate = {
  faults: PARTITION,
  targets: FOLLOWERS,
  delay: [0.05, 0.25],
  duration: [0.3, 0.4],
  until: "first-step",
};
/** A paused leader's timers stop. If no message reaches it, it still acts as the leader when it resumes. */
const RESUMES_ALONE: readonly StepTemplate[] = [
  { faults: PAUSE, targets: ["leader", "one"], until: [20, 60], duration: [2, 4] },
  {
    faults: PARTITION,
    targets: [SAME_NODE],
    start: "during",
    until: "first-step",
    duration: [1, 2],
    use: "required",
  },
];
const SLOW_PARTITION: readonly StepTemplate[] = [
  { faults: PARTITION, targets: SIDES, delay: [0.2, 0.3], duration: [1.4, 1.6] },
  SLOW,
];

export const FAILOVER_EPISODES = {
  basics: {
    "leader-isolated": {
      name: "the leader is isolated",
      steps: [failover(PARTITION)],
    },
    "leader-paused": {
      name: "the leader is paused",
      steps: [failover(PAUSE)],
    },
    "leader-resumes-isolated": {
      name: "the leader resumes in isolation",
      steps: RESUMES_ALONE,
    },
    "leader-killed": {
      name: "the leader is killed",
      steps: [failover(KILL)],
    },
    "follower-lags": {
      name: "a follower lags",
      steps: [{ ...LAG, duration: [2, 4] }],
    },
    "all-restart": {
      name: "all nodes restart",
      steps: [{ faults: ["kill"], targets: ALL, duration: BRIEF }],
    },
  },
  "single faults": {
    "one-fault": {
      name: "one fault",
      ...IN_SECONDS,
      steps: [{ faults: [FAULTS.map((it) => it.name)], duration: [0.4, 5] }],
    },
  },
  "overlapping faults": {
    "one-partition": {
      name: "one partition",
      steps: [{ faults: PARTITION, duration: [0.5, 6] }],
    },
    "two-faults": {
      name: "two faults at once",
      steps: [
        { faults: ANY_FAULT, duration: ANY_TIME },
        { faults: ANY_OUTAGE, start: "during", delay: SOON, duration: ANY_TIME, use: "required" },
      ],
    },
    "crash-after-rare-log": {
      name: "a crash after a rare log line",
      steps: [
        { faults: [["pause", "partition"]], duration: ANY_TIME },
        { faults: ANY_CRASH, targets: [SAME_NODE], awaits: "rare-log", use: "required" },
      ],
    },
  },
  "stale leaders": {
    // The steps of a basic episode. A stale read depends on the moment, so every hunt makes this second try.
    "deposed-leader-isolated": {
      name: "a deposed leader hears nothing",
      steps: RESUMES_ALONE,
    },
    // It has queued responses from its old followers, and may continue as if it still led.
    "leader-resumes-partitioned": {
      name: "a paused leader resumes behind a partition",
      steps: [{ faults: PAUSE, targets: LEADER, duration: [1, 1.1] }, BEHIND_PARTITION],
    },
    "leader-resumes-to-stale-responses": {
      name: "a paused leader resumes to stale responses",
      steps: [
        { faults: PAUSE, targets: LEADER, delay: [0.1, 0.15], duration: [1, 1.1] },
        { ...SLOW, duration: [0.1, 0.15] },
        { ...BEHIND_PARTITION, delay: [0.3, 0.4] },
      ],
    },
    // Its last messages reach some nodes of the new majority.
    "leader-deposed-on-slow-links": {
      name: "the leader is deposed on slow links",
      steps: [
        {
          faults: PARTITION,
          targets: ["leader-minority", ["majority", "halves"]],
          delay: [0.2, 0.4],
          duration: [1, 1.1],
        },
        SLOW,
      ],
    },
    // Its successor commits operations that it gave up on.
    "leader-deaf": {
      name: "the leader gets no responses",
      steps: [{ faults: PARTITION, targets: ["leader-deaf"], duration: [0.7, 0.8] }],
    },
    // The minority receives many duplicates, and must not count them as a majority.
    "leader-fails-minority-lags": {
      name: "the leader fails while a minority lags",
      steps: [
        { faults: PARTITION, targets: FOLLOWERS, duration: [0.9, 1.1] },
        SLOW,
        {
          faults: [...POWER_LOSS, "terminate"],
          targets: LEADER,
          delay: [0.65, 0.8],
          duration: [0.5, 0.9],
        },
      ],
    },
  },
  "late messages": {
    "minority-slow-links": {
      name: "a minority has slow links",
      steps: [{ faults: ["packet"], targets: ["minority"], duration: [1.8, 2.2] }],
    },
    "partition-on-slow-links": {
      name: "a partition on slow links",
      steps: [...SLOW_PARTITION],
    },
    "partition-and-pause-on-slow-links": {
      name: "a partition and a pause on slow links",
      steps: [...SLOW_PARTITION, BRIEF_PAUSE],
    },
    "minority-paused": {
      name: "a few nodes are paused",
      steps: [{ faults: PAUSE, targets: [["one", "minority"]], duration: [0.7, 0.9] }],
    },
    // The partition keeps a decision from some nodes, and the crash then loses what was only in memory.
    "all-crash-during-partition": {
      name: "all nodes crash during a partition",
      steps: [
        { faults: PARTITION, targets: SIDES, delay: [0.3, 0.4], duration: [1.6, 1.8] },
        { ...SLOW, duration: [0.4, 0.5] },
        { faults: KILL, targets: ["all", "majority"], delay: [0.45, 0.55], duration: BRIEF },
      ],
    },
  },
} satisfies Themes;

/** Lasts long enough for clients to reach both the old and the new leader. */
function failover(faults: StepTemplate["faults"]): StepTemplate {
  return { faults, targets: ["leader", "one"], until: "failover", duration: [0.5, 1.5] };
}
