// A JVM needs seconds of CPU time to start, so its simulated hunt has few runs and can afford few crashes.

/** The choices of a simulated hunt that depend on what a node's start costs. */
export interface CostProfile {
  /** In failovers. */
  readonly startCost: number;
  /** Scales the cost of a run. `alone` is for one node of a replicated system. */
  readonly runLength: { readonly usual: number; readonly alone: number };
  /** The share of generated episodes that may have crashes. Below 1, the basics avoid crashes too. */
  readonly crashShare: number;
  /** How long a node lags after its missed writes, in the first test of snapshots. Null keeps the episode's own time. */
  readonly firstLagSeconds: number | null;
  /** Whether the second run repeats the basics whose outcome depends on chance. */
  readonly repeatsBasics: boolean;
  readonly firstLongLagRun: number;
  /** How many power losses end a run. */
  readonly lastPowerLosses: number;
  /** How many elections with a lagging node a run gets, besides those of their theme. */
  readonly laggardElections: number;
}

export const QUICK_STARTS: CostProfile = {
  startCost: 1,
  runLength: { usual: 1, alone: 1 },
  crashShare: 1,
  // A server may cut its log on a timer, and the other workloads must change their keys too.
  firstLagSeconds: 8,
  repeatsBasics: true,
  firstLongLagRun: 2,
  lastPowerLosses: 1,
  laggardElections: 0,
};

export const SLOW_STARTS: CostProfile = {
  startCost: 5,
  // A longer run pays for its start. One node has little to test but more starts.
  runLength: { usual: 1.5, alone: 0.4 },
  crashShare: 0.4,
  // A large JVM system uses CPU even while it waits.
  firstLagSeconds: null,
  repeatsBasics: false,
  firstLongLagRun: 10,
  // In the second try the node leads, because it had the newer log of its majority.
  lastPowerLosses: 2,
  // They need no start. Timers or names decide whether the lagging node asks for votes first, so one try says little.
  laggardElections: 3,
};
