// All named episodes. Each describes what is hard for a class of systems. Times are multiples of the failover time.

import { PREVIOUS_NODE, SAME_NODE } from "../../core/faults/episodes.ts";
import { CLIENT_FAULTS } from "../../core/faults/fault-types.ts";
import { FAULTS } from "../faults/registry.ts";
import type { EpisodeTemplate, Span, StepTemplate } from "./draw.ts";

export const PAUSE = ["pause", "freeze"] as const;
export const ANY_CRASH = [["kill", "power-loss", "terminate"]] as const;
const PARTITION = ["partition"] as const;
const POWER_LOSS = ["power-loss", "kill"] as const;
const KILL = ["kill", "power-loss"] as const;
const ANY_OUTAGE = [["partition", "pause", "kill"], "freeze", "power-loss"] as const;
const ANY_ADMIN_OPERATION = [FAULTS.flatMap((it) => (it.isAdminOperation ? it.name : []))];
const ANY_FAULT = [FAULTS.flatMap((it) => (it.isAdminOperation ? [] : it.name))];

const ALL = ["all"];
const LEADER = ["leader", ["one", "minority"]];
const FOLLOWERS = ["followers", ["one", "majority"]];
const SIDES = [["halves", "majority"]];

const BRIEF: Span = [0.05, 0.2];
/** Some outages end before the other nodes notice them, and some long after. */
export const ANY_TIME: Span = [0.2, 4];
/** From the middle of what has just begun until well after it. */
const SOON: Span = [0.005, 2];
/** For disks and clients, whose pace does not depend on the failover time. */
const IN_SECONDS = { unitMs: 1_000 };

/** With a slow network, more work is half done when a node fails, and restarted nodes receive old messages. */
const SLOW = step(["packet"], ["all", ["majority", "minority"]], [0, 0], [1.2, 1.5]);
const BEHIND_PARTITION = {
  ...step(PARTITION, FOLLOWERS, [0.05, 0.25], [0.3, 0.4]),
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
const SLOW_PARTITION = [step(PARTITION, SIDES, [0.2, 0.3], [1.4, 1.6]), SLOW];
const BRIEF_PAUSE = step(["pause"], ["one"], [0, 0], [0.2, 0.3]);
const LAG = { faults: ANY_OUTAGE, targets: ["followers"] };
const THEN = {
  start: "after",
  targets: [SAME_NODE],
  delay: SOON,
  use: "half of the time",
} as const;
/** What a node did wrong while it caught up may show only when it leads, or when it starts from its own disk. */
const CAUGHT_UP: readonly StepTemplate[] = [
  { ...THEN, faults: ["hand-over"], delay: ANY_TIME },
  { ...THEN, faults: KILL, delay: ANY_TIME },
];
const CATCHING_UP = { ...THEN, faults: ANY_OUTAGE, duration: ANY_TIME };
/** Logs are commonly cut after some thousands of entries. */
const LONG_LAG = { ...LAG, until: [3_000, 15_000] } as const;
const UNTIL_WRITE = { faults: PAUSE, start: "after", until: [1, 1] } as const;
const AFTER_WRITE = { faults: [KILL], start: "during", awaits: "write", use: "required" } as const;
/** A kill keeps what was written but not synced. Nodes that stay up would usually repair the damage. */
const CRASH_POINT = { by: ["kill", ""], with: ["all", ""] };

/** By theme. A hunt divides its time among the themes. */
export const CATALOG = {
  basics: {
    "the leader is isolated": of(failover(PARTITION)),
    "the leader is paused": of(failover(PAUSE)),
    "the leader resumes in isolation": of(...RESUMES_ALONE),
    "the leader is killed": of(failover(KILL)),
    "a follower lags": of({ ...LAG, duration: [2, 4] }),
    "all nodes restart": of(step(["kill"], ALL, [0, 0], BRIEF)),
  },
  "single faults": {
    "one fault": {
      ...IN_SECONDS,
      steps: [{ faults: [FAULTS.map((it) => it.name)], duration: [0.4, 5] }],
    },
  },
  "overlapping faults": {
    "one partition": of({ faults: PARTITION, duration: [0.5, 6] }),
    "two faults at once": of(
      { faults: ANY_FAULT, duration: ANY_TIME },
      { faults: ANY_OUTAGE, start: "during", delay: SOON, duration: ANY_TIME, use: "required" },
    ),
    "a crash after a rare log line": of(
      { faults: [["pause", "partition"]], duration: ANY_TIME },
      { faults: ANY_CRASH, targets: [SAME_NODE], awaits: "rare-log", use: "required" },
    ),
  },
  "stale leaders": {
    "a deposed leader hears nothing": of(...RESUMES_ALONE),
    // It has queued responses from its old followers, and may continue as if it still led.
    "a paused leader resumes behind a partition": of(
      step(PAUSE, LEADER, [0, 0], [1, 1.1]),
      BEHIND_PARTITION,
    ),
    "a paused leader resumes to stale responses": of(
      step(PAUSE, LEADER, [0.1, 0.15], [1, 1.1]),
      { ...SLOW, duration: [0.1, 0.15] },
      { ...BEHIND_PARTITION, delay: [0.3, 0.4] },
    ),
    // Its last messages reach some nodes of the new majority.
    "the leader is deposed on slow links": of(
      step(PARTITION, ["leader-minority", ["majority", "halves"]], [0.2, 0.4], [1, 1.1]),
      SLOW,
    ),
    // Its successor commits operations that it gave up on.
    "the leader gets no responses": of(step(PARTITION, ["leader-deaf"], [0, 0], [0.7, 0.8])),
    // The minority receives many duplicates, and must not count them as a majority.
    "the leader fails while a minority lags": of(
      step(PARTITION, FOLLOWERS, [0, 0], [0.9, 1.1]),
      SLOW,
      step([...POWER_LOSS, "terminate"], LEADER, [0.65, 0.8], [0.5, 0.9]),
    ),
  },
  "late messages": {
    "a minority has slow links": of(step(["packet"], ["minority"], [0, 0], [1.8, 2.2])),
    "a partition on slow links": of(...SLOW_PARTITION),
    "a partition and a pause on slow links": of(...SLOW_PARTITION, BRIEF_PAUSE),
    "a few nodes are paused": of(step(PAUSE, [["one", "minority"]], [0, 0], [0.7, 0.9])),
    // The partition keeps a decision from some nodes, and the crash then loses what was only in memory.
    "all nodes crash during a partition": of(
      step(PARTITION, SIDES, [0.3, 0.4], [1.6, 1.8]),
      { ...SLOW, duration: [0.4, 0.5] },
      step(KILL, ["all", "majority"], [0.45, 0.55], BRIEF),
    ),
  },
  crashes: {
    "all nodes crash": of(step(POWER_LOSS, ALL, [0.2, 0.4], BRIEF)),
    "all nodes lose power briefly": of(powerLoss("all", 0.3)),
    // The survivors have already acted on writes that the others lose.
    "a majority crashes": of(step(POWER_LOSS, ["majority"], [0.1, 0.3], BRIEF)),
    "a minority crashes": of(step(POWER_LOSS, ["minority", "majority"], [0.2, 0.3], [0.05, 0.1])),
    "a minority loses power during a pause": of(powerLoss("minority", 0.4), BRIEF_PAUSE),
    "a minority loses power twice": of(powerLoss("minority", 0.25), powerLoss("minority", 1.1)),
    // The new leader gets requests before it knows how far the others had come.
    "all nodes recover on slow links": of(step(POWER_LOSS, ALL, [0.2, 0.4], BRIEF), {
      ...SLOW,
      delay: [0.45, 0.45],
      duration: [0.8, 0.9],
    }),
    "all nodes crash on slow links": of(step(POWER_LOSS, ALL, [0.35, 0.6], BRIEF), {
      ...SLOW,
      duration: [0.5, 0.7],
    }),
    "all nodes crash twice": of(
      step(POWER_LOSS, ALL, [0.3, 0.6], BRIEF),
      SLOW,
      step(["kill"], ALL, [1.3, 1.7], BRIEF),
    ),
    "a node restarts twice": of(
      { faults: ANY_CRASH },
      { faults: ANY_CRASH, targets: [SAME_NODE], start: "after" },
    ),
    "nodes crash again and again": of(flap(0, 0.1), flap(0.3, 0.1), flap(0.6, 0.6), flap(1.3, 0.1)),
    // Messages that wait for the minority must survive the restart.
    "a majority restarts while the rest is down": of(
      step(KILL, ["minority"], [0, 0.1], [1.2, 1.4]),
      step(POWER_LOSS, ["majority"], [0.5, 0.6], [0.05, 0.1]),
    ),
    "a majority serves before the rest can tell it a decision": of(
      step(KILL, ["minority"], [0.15, 0.25], [1.9, 1.95]),
      powerLoss("majority", 0.7),
    ),
    "a majority loses messages whose senders then fail": of(
      powerLoss("majority", 0.25),
      step(["kill"], ["minority"], [0.4, 0.45], [0.7, 0.75]),
    ),
    // Pausing each minority causes a failover, whichever node leads. In the end the laggards are needed for a majority,
    // so an old log wins if a restart forgot the term. Many servers would not become ready behind a partition.
    "all nodes restart while a minority lags": {
      ...IN_SECONDS,
      needsProgress: true,
      steps: [
        ...[1, 2, 3, 4].map((minority) => ({ ...UNTIL_WRITE, minority })),
        { faults: PAUSE, start: "after", minority: 1 },
        { ...AFTER_WRITE, allButMinority: 1, delay: [0, 0.2] },
        { ...AFTER_WRITE, allButMinority: 2, delay: [0.1, 0.4] },
        { ...UNTIL_WRITE, start: "during", minority: 2, duration: [0.1, 0.4] },
      ],
    },
  },
  "lagging nodes": {
    "a node catches up from the log": underBurst(
      { ...LAG, until: [100, 3_000] },
      CATCHING_UP,
      ...CAUGHT_UP,
    ),
    "a node needs a snapshot": underBurst(LONG_LAG, ...CAUGHT_UP),
    // A narrow link makes the transfer last for seconds. Only a crash or a reset is sure to break its connection.
    "a node fails while it gets a snapshot": underBurst(
      { ...LONG_LAG, faults: ["partition", "pause"] },
      {
        faults: ["bandwidth", "packet"],
        targets: [SAME_NODE],
        start: "during",
        until: "first-step",
        duration: [1, 4],
      },
      {
        faults: [...KILL, "reset"],
        targets: [SAME_NODE],
        start: "instead",
        delay: [0.005, 0.1],
        use: "required",
      },
    ),
  },
  "admin operations": {
    "a fault during an admin operation": of(
      { faults: ANY_ADMIN_OPERATION },
      {
        faults: ANY_OUTAGE,
        targets: [["leader", "followers"], "one"],
        start: "during",
        delay: [0.002, 0.5],
        duration: ANY_TIME,
      },
    ),
    // Slow links stretch the exchange with the node that the operation is about.
    "a node fails during its admin operation": of(
      { faults: ["packet"], targets: FOLLOWERS, duration: [1, 2] },
      { faults: ANY_ADMIN_OPERATION, targets: [SAME_NODE], start: "during", use: "required" },
      {
        faults: ANY_OUTAGE,
        targets: [SAME_NODE],
        start: "during",
        delay: [0.05, 1],
        duration: ANY_TIME,
      },
    ),
    "an admin operation during a fault": of(
      { ...LAG, duration: ANY_TIME },
      { faults: ANY_ADMIN_OPERATION, targets: [PREVIOUS_NODE], start: "during", use: "required" },
    ),
    // Each node must recover the operation from its own disk, before a snapshot or another node covers a mistake.
    "a restart after an admin operation": of(
      { faults: ANY_ADMIN_OPERATION },
      { faults: KILL, targets: ALL, start: "after", delay: SOON },
    ),
  },
  // A rebuild races with the clients' writes, and faults would starve those.
  maintenance: {
    "maintenance under load": { ...IN_SECONDS, steps: [{ faults: ["maintenance"] }] },
  },
  disks: {
    "a power loss on a slow disk": slowDiskLosesPower("all"),
    // The other nodes remember what this node acknowledged.
    "one node loses power on a slow disk": slowDiskLosesPower("one"),
    "a crash at an I/O site": underBurst(crashAt("running", "one", { stall: ["100ms", "400ms"] })),
    "a crash during recovery": of(crashAt("restart", "one", { during: ["start"] })),
    "a crash during a failover": of(crashAt("restart", "followers", { during: ["failover"] })),
  },
  retries: {
    "clients retry": { ...IN_SECONDS, steps: [step([CLIENT_FAULTS], ALL, [0, 0], [1, 2])] },
    // A retry is hardest to recognize after the node has lost its memory of the first attempt.
    "clients retry after a crash": {
      ...IN_SECONDS,
      steps: [
        { faults: ["lost-response"], targets: ALL, options: { connection: ["hang"] } },
        { faults: ANY_CRASH, start: "during", delay: [0.1, 0.6], use: "required" },
      ],
    },
  },
} satisfies Record<string, Record<string, EpisodeTemplate>>;

export type Theme = keyof typeof CATALOG;
export type EpisodeName = { [T in Theme]: keyof (typeof CATALOG)[T] }[Theme];

export const TEMPLATES: Readonly<Record<EpisodeName, EpisodeTemplate>> = Object.assign(
  {},
  ...Object.values(CATALOG),
);

function of(...steps: StepTemplate[]): EpisodeTemplate {
  return { steps };
}

function underBurst(...steps: StepTemplate[]): EpisodeTemplate {
  return { ...IN_SECONDS, needsBurst: true, steps };
}

function step(
  faults: StepTemplate["faults"],
  targets: Required<StepTemplate>["targets"],
  delay: Span,
  duration: Span,
): StepTemplate {
  return { faults, targets, delay, duration };
}

/** Lasts long enough for clients to reach both the old and the new leader. */
function failover(faults: StepTemplate["faults"]): StepTemplate {
  return { faults, targets: ["leader", "one"], until: "failover", duration: [0.5, 1.5] };
}

function powerLoss(target: string, delay: number): StepTemplate {
  return step(["power-loss"], [target], [delay, delay + 0.1], [0.02, 0.05]);
}

/** A slow disk widens the window between an acknowledgment and its sync. */
function slowDiskLosesPower(target: string): EpisodeTemplate {
  return underBurst(
    { faults: ["disk-slow"], targets: [target], options: { latency: ["100ms", "200ms", "400ms"] } },
    {
      ...step(["power-loss"], [target === "one" ? SAME_NODE : target], [0.4, 1], [0, 0]),
      start: "during",
      use: "required",
    },
  );
}

function flap(delay: number, longest: number): StepTemplate {
  return step(POWER_LOSS, [["minority", "majority"]], [delay, delay + 0.2], [longest / 2, longest]);
}

function crashAt(
  site: "running" | "restart",
  target: string,
  options: StepTemplate["options"],
): StepTemplate {
  return {
    faults: ["crash-point"],
    targets: [target],
    site,
    options: { ...CRASH_POINT, ...options },
  };
}
