// Episodes that change the members, or that come again and again under a steady load.

import { SAME_NODE } from "../../../core/faults/episodes.ts";
import type { StepTemplate, Themes } from "../draw.ts";
import { ANY_OUTAGE, ANY_TIME, IN_SECONDS, KILL, LAG, SOON } from "./steps.ts";

const MEMBERSHIP = { faults: ["membership"], use: "required" } as const;
/** The members are restored after this time. A removed node can start many elections until then. */
const CHANGED_FOR = [0.5, 12] as const;
const RESTART: StepTemplate = { faults: ["kill", ["terminate", "power-loss"]], delay: [0.1, 0.7] };
const MAINTENANCE: StepTemplate = { faults: ["maintenance"], delay: [0.05, 0.3] };

export const CHANGE_EPISODES = {
  "changing members": {
    // The node never learns of its removal, and goes on with the old members.
    "removed-while-away": {
      name: "a member is removed while it is away",
      steps: [
        { ...LAG, duration: ANY_TIME },
        {
          ...MEMBERSHIP,
          targets: [SAME_NODE],
          start: "during",
          delay: SOON,
          until: "first-step",
          duration: CHANGED_FOR,
        },
      ],
    },
    "failure-after-change": {
      name: "a node fails while the members differ",
      steps: [
        { ...MEMBERSHIP, duration: CHANGED_FOR },
        {
          faults: ANY_OUTAGE,
          targets: [["leader", "one"]],
          start: "during",
          delay: ANY_TIME,
          duration: ANY_TIME,
        },
      ],
    },
    "restart-after-change": {
      name: "nodes restart after a member has returned",
      steps: [
        { ...MEMBERSHIP, duration: ANY_TIME },
        { faults: KILL, targets: [["all", "majority"]], start: "after", delay: SOON },
      ],
    },
  },
  "brief events": {
    "brief-restart": { name: "a brief restart", ...IN_SECONDS, steps: [RESTART] },
    "restart-after-maintenance": {
      name: "a brief restart after maintenance",
      ...IN_SECONDS,
      steps: [MAINTENANCE, { ...RESTART, start: "after", delay: [0.005, 0.3], use: "required" }],
    },
    "crash-during-maintenance": {
      name: "a crash during maintenance",
      ...IN_SECONDS,
      steps: [
        MAINTENANCE,
        { faults: [KILL], start: "during", delay: [0.002, 0.1], use: "required" },
      ],
    },
    "brief-leader-change": {
      name: "a brief loss of the leader",
      ...IN_SECONDS,
      steps: [
        {
          faults: [["hand-over", "partition", "pause"]],
          targets: ["leader", ["followers", "one"]],
          delay: [0.1, 0.6],
          duration: [0.1, 0.5],
        },
      ],
    },
  },
} satisfies Themes;
