// Episodes that disturb catching up, admin operations, disks and retries.

import { PREVIOUS_NODE, SAME_NODE } from "../../../core/faults/episodes.ts";
import { CLIENT_FAULTS } from "../../../core/faults/fault-types.ts";
import { FAULTS } from "../../faults/registry.ts";
import type { StepTemplate, Themes } from "../draw.ts";
import {
  ALL,
  ANY_CRASH,
  ANY_OUTAGE,
  ANY_TIME,
  FOLLOWERS,
  IN_SECONDS,
  KILL,
  LAG,
  SLOW_DISK,
  SOON,
} from "./steps.ts";

const ANY_ADMIN_OPERATION = [FAULTS.flatMap((it) => (it.isAdminOperation ? it.name : []))];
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
/** A kill keeps what was written but not synced. Nodes that stay up would usually repair the damage. */
const CRASH_POINT = { by: ["kill", ""], with: ["all", ""] };
const UNDER_BURST = { ...IN_SECONDS, needsBurst: true } as const;

export const REPAIR_EPISODES = {
  "lagging nodes": {
    "catch-up-from-log": {
      name: "a node catches up from the log",
      ...UNDER_BURST,
      steps: [{ ...LAG, until: [100, 3_000] }, CATCHING_UP, ...CAUGHT_UP],
    },
    "catch-up-from-snapshot": {
      name: "a node needs a snapshot",
      ...UNDER_BURST,
      steps: [LONG_LAG, ...CAUGHT_UP],
    },
    // A narrow link makes the transfer last for seconds. Only a crash or a reset is sure to break its connection.
    "failure-during-snapshot": {
      name: "a node fails while it gets a snapshot",
      ...UNDER_BURST,
      steps: [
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
      ],
    },
  },
  "admin operations": {
    "fault-during-admin": {
      name: "a fault during an admin operation",
      steps: [
        { faults: ANY_ADMIN_OPERATION },
        {
          faults: ANY_OUTAGE,
          targets: [["leader", "followers"], "one"],
          start: "during",
          delay: [0.002, 0.5],
          duration: ANY_TIME,
        },
      ],
    },
    // Slow links stretch the exchange with the node that the operation is about.
    "node-fails-during-admin": {
      name: "a node fails during its admin operation",
      steps: [
        { faults: ["packet"], targets: FOLLOWERS, duration: [1, 2] },
        { faults: ANY_ADMIN_OPERATION, targets: [SAME_NODE], start: "during", use: "required" },
        {
          faults: ANY_OUTAGE,
          targets: [SAME_NODE],
          start: "during",
          delay: [0.05, 1],
          duration: ANY_TIME,
        },
      ],
    },
    "admin-during-fault": {
      name: "an admin operation during a fault",
      steps: [
        { ...LAG, duration: ANY_TIME },
        { faults: ANY_ADMIN_OPERATION, targets: [PREVIOUS_NODE], start: "during", use: "required" },
      ],
    },
    // Under load, a failed node is behind at once, and a leader only waits for it. Without load, it looks ready to lead.
    "transfer-to-failed-node": {
      name: "leadership is transferred to a node that has just failed",
      startsIdle: true,
      steps: [
        {
          faults: [...KILL, "partition"],
          targets: ["followers"],
          start: "during",
          delay: [1, 3],
          duration: [1, 3],
        },
        { faults: ["hand-over"], targets: [SAME_NODE], start: "during", use: "required" },
      ],
    },
    // Each node must recover the operation from its own disk, before a snapshot or another node covers a mistake.
    "restart-after-admin": {
      name: "a restart after an admin operation",
      steps: [
        { faults: ANY_ADMIN_OPERATION },
        { faults: KILL, targets: ALL, start: "after", delay: SOON },
      ],
    },
  },
  // A rebuild races with the clients' writes, and faults would starve those.
  maintenance: {
    "maintenance-under-load": {
      name: "maintenance under load",
      ...IN_SECONDS,
      steps: [{ faults: ["maintenance"] }],
    },
  },
  disks: {
    "all-lose-power-on-slow-disk": {
      name: "a power loss on a slow disk",
      ...UNDER_BURST,
      steps: slowDiskLosesPower("all"),
    },
    // The other nodes remember what this node acknowledged.
    "node-loses-power-on-slow-disk": {
      name: "one node loses power on a slow disk",
      ...UNDER_BURST,
      steps: slowDiskLosesPower("one"),
    },
    "crash-at-io-site": {
      name: "a crash at an I/O site",
      ...UNDER_BURST,
      steps: [crashAt("running", "one", { stall: ["100ms", "400ms"] })],
    },
    "crash-during-recovery": {
      name: "a crash during recovery",
      steps: [crashAt("restart", "one", { during: ["start"] })],
    },
    "crash-during-failover": {
      name: "a crash during a failover",
      steps: [crashAt("restart", "followers", { during: ["failover"] })],
    },
  },
  // Only a simulated hunt can afford a crash at every site. The fault itself gives each one its turn.
  "every I/O site": {
    "crash-at-next-site": {
      name: "a crash at the next I/O site",
      ...IN_SECONDS,
      steps: [
        {
          faults: ["crash-point"],
          targets: [["one", "leader"]],
          delay: [0, 0.3],
          duration: [0.01, 0.05],
        },
      ],
    },
    // Many calls come only when a file fills up, or in a compaction.
    "busy-crash-at-next-site": {
      name: "a crash at the next I/O site of a busy node",
      ...UNDER_BURST,
      steps: [
        { faults: ["crash-point"], targets: ["one"], duration: [0.01, 0.05] },
        { faults: ["maintenance"], targets: ALL, use: "half of the time" },
      ],
    },
  },
  retries: {
    "client-retries": {
      name: "clients retry",
      ...IN_SECONDS,
      steps: [{ faults: [CLIENT_FAULTS], targets: ALL, duration: [1, 2] }],
    },
    // A retry is hardest to recognize after the node has lost its memory of the first attempt.
    "client-retries-after-crash": {
      name: "clients retry after a crash",
      ...IN_SECONDS,
      steps: [
        { faults: ["lost-response"], targets: ALL, options: { connection: ["hang"] } },
        { faults: ANY_CRASH, start: "during", delay: [0.1, 0.6], use: "required" },
      ],
    },
  },
} satisfies Themes;

/** A slow disk widens the window between an acknowledgment and its sync. */
function slowDiskLosesPower(target: string): readonly StepTemplate[] {
  return [
    { faults: ["disk-slow"], targets: [target], options: SLOW_DISK },
    {
      faults: ["power-loss"],
      targets: [target === "one" ? SAME_NODE : target],
      delay: [0.4, 1],
      start: "during",
      use: "required",
    },
  ];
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
