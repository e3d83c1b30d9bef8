import { type FaultScenario, PAUSE, RESTARTED, SLOW, type StepTemplate } from "./scenario.ts";

const LOSES_LEADERS = [["leader"], ["one", "minority"]] as const;
const CRASH = ["power-loss", "kill"] as const;

/**
 * The leader is paused while another node takes over. It resumes behind a partition, with queued responses from its old
 * followers, and may continue as if it were still the leader.
 */
const RESUMES_PARTITIONED: FaultScenario = [
  { faults: PAUSE, targets: LOSES_LEADERS, after: [0, 0], lasts: [1_000, 1_100] },
  {
    faults: ["partition"],
    targets: [["followers"], ["one", "majority"]],
    after: [50, 250],
    lasts: [1_250, 1_350],
    outlastsFirst: true,
  },
];

/** The leader is paused while responses are in flight. When it resumes, the stale responses look fresh. */
const RESUMES_TO_STALE_RESPONSES: FaultScenario = [
  { faults: PAUSE, targets: LOSES_LEADERS, after: [100, 150], lasts: [1_000, 1_100] },
  { ...SLOW, lasts: [100, 150] },
  {
    faults: ["partition"],
    targets: [["followers"], ["one", "majority"]],
    after: [300, 400],
    lasts: [1_150, 1_250],
    outlastsFirst: true,
  },
];

/** The old leader's last messages reach some nodes of the new majority, and it learns late that it was deposed. */
const DEPOSED: FaultScenario = [
  {
    faults: ["partition"],
    targets: [["leader-minority"], ["majority", "halves"]],
    after: [200, 400],
    lasts: [1_000, 1_100],
  },
  SLOW,
];

/** The leader's proposals arrive but the responses do not. Its successor commits operations that it gave up on. */
const LEADER_GETS_NO_RESPONSES: FaultScenario = [
  { faults: ["partition"], targets: [["leader-deaf"]], after: [0, 0], lasts: [700, 800] },
];

/** All nodes crash. Exposes acknowledged writes that were not durable, and duplicates that are applied again. */
const CRASH_ALL: FaultScenario = [
  { faults: CRASH, targets: [["all"]], after: [200, 400], lasts: [50, 200] },
];

/** After the restart, the new leader gets requests before it has learned how far the other nodes had progressed. */
const SLOW_RECOVERY: FaultScenario = [
  ...CRASH_ALL,
  { ...SLOW, after: [450, 450], lasts: [800, 900] },
];

/** All nodes crash while the network is slow, and again as soon as there is a new leader. */
const CRASH_ALL_TWICE: FaultScenario = [
  { faults: CRASH, targets: [["all"]], after: [300, 600], lasts: [50, 200] },
  SLOW,
  { faults: ["kill"], targets: [["all"]], after: [1_300, 1_700], lasts: [50, 200] },
];

/**
 * A partitioned minority receives many duplicate messages, and must not count them as a majority. The leader then fails
 * while that minority is missing part of the log.
 */
const LAGGING_MINORITY: FaultScenario = [
  {
    faults: ["partition"],
    targets: [["followers"], ["one", "majority"]],
    after: [0, 0],
    lasts: [900, 1_100],
  },
  SLOW,
  leaderLost(["kill", "power-loss", "terminate"]),
];

const LAGGING_MINORITY_WITH_CRASH: FaultScenario = [
  ...LAGGING_MINORITY.slice(0, -1),
  leaderLost(CRASH),
];

/** A majority crashes, and the surviving nodes still have writes that the majority lost. */
const CRASH_MAJORITY: FaultScenario = [
  { faults: CRASH, targets: [["majority"]], after: [100, 300], lasts: [50, 200] },
];

/** Scenarios for systems with leaders. They run in this order first, then make up three quarters of random picks. */
export const LEADER_SCENARIOS: readonly FaultScenario[] = [
  RESUMES_TO_STALE_RESPONSES,
  DEPOSED,
  SLOW_RECOVERY,
  LAGGING_MINORITY_WITH_CRASH,
  LEADER_GETS_NO_RESPONSES,
  CRASH_ALL,
  CRASH_ALL_TWICE,
  CRASH_ALL,
  RESUMES_TO_STALE_RESPONSES,
  DEPOSED,
  LAGGING_MINORITY,
  RESUMES_PARTITIONED,
  CRASH_ALL_TWICE,
  CRASH_MAJORITY,
  RESTARTED,
];

/** Takes the leader down before the partition heals, allowing time for the disk stall. */
function leaderLost(faults: StepTemplate["faults"]): StepTemplate {
  return { faults, targets: LOSES_LEADERS, after: [650, 800], lasts: [500, 900] };
}
