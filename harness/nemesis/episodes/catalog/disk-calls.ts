// Episodes that fail or tear single disk calls, which only the simulator can do.

import { SAME_NODE } from "../../../core/faults/episodes.ts";
import type { StepTemplate, Themes } from "../draw.ts";
import { IN_SECONDS } from "./steps.ts";

const UNDER_BURST = { ...IN_SECONDS, needsBurst: true } as const;
/** If only one call fails, no later error stops a program that has ignored it. */
const COUNT = ["1", ""];
/** The first reads are those of headers, whose errors few programs ignore. */
const ONE_READ = {
  call: ["read"],
  count: ["1"],
  nth: ["1", "2", "3", "5", "8", "13", "21", "34", "55"],
};
/** Many calls come only in a compaction or a snapshot. */
const MAINTENANCE: StepTemplate = { faults: ["maintenance"], targets: ["all"], delay: [0.1, 1] };

export const CALL_EPISODES = {
  "disk errors": {
    "failed-sync": {
      name: "a sync fails",
      ...UNDER_BURST,
      steps: [diskError({ call: ["fsync"], count: COUNT, nth: ["1", "2", "3"] })],
    },
    "error-at-io-site": {
      name: "a call fails at an I/O site",
      ...UNDER_BURST,
      steps: [{ ...diskError({ count: COUNT }), site: "running" }, MAINTENANCE],
    },
    // Unlike other errors, this one comes after a part of the write.
    "full-disk": {
      name: "the disk fills up",
      ...UNDER_BURST,
      steps: [{ faults: ["disk-full"], targets: ["one"], duration: [0.2, 1] }],
    },
    "error-in-recovery": {
      name: "a call fails at an I/O site during recovery",
      ...IN_SECONDS,
      steps: [{ ...diskError({ count: COUNT, during: ["start"] }), site: "restart" }],
    },
  },
  // Reads are not grouped into sites, so only many tries reach each place that reads.
  "failed reads": {
    "failed-read": {
      name: "a read fails",
      ...IN_SECONDS,
      steps: [diskError(ONE_READ), MAINTENANCE],
    },
    "failed-read-in-recovery": {
      name: "a read fails during recovery",
      ...IN_SECONDS,
      steps: [diskError({ ...ONE_READ, count: COUNT, during: ["start"] })],
    },
    // A node that has just started has empty caches, so its maintenance reads from the disk.
    "failed-read-after-restart": {
      name: "a read fails after a restart",
      ...IN_SECONDS,
      steps: [
        { faults: ["kill"], targets: ["one"], duration: [0.01, 0.05] },
        { ...diskError(ONE_READ), targets: [SAME_NODE], start: "after", use: "required" },
        { ...MAINTENANCE, delay: [0.5, 1.5] },
      ],
    },
  },
  "torn writes": {
    "kill-during-write": {
      name: "a kill tears a write",
      ...UNDER_BURST,
      steps: [
        {
          faults: ["kill"],
          targets: ["one"],
          options: { during: ["write"] },
          duration: [0.01, 0.05],
        },
      ],
    },
  },
} satisfies Themes;

function diskError(options: NonNullable<StepTemplate["options"]>): StepTemplate {
  return { faults: ["disk-error"], targets: ["one"], options, duration: [0.05, 0.5] };
}
