// The probabilities and durations of a run of binaries. A plan stores them all, so a change of the defaults here cannot
// change a stored run. "Odds" of N mean one time in N. The seed picks one entry of each list.

import { z } from "zod";

/** The bounds keep the stepper's arithmetic from overflowing. */
const count = (usual: number) => z.int().min(1).max(1e6).default(usual);
const duration = (usual: number) => z.int().min(1).max(1e9).default(usual);
const doublings = (usual: number) => z.int().min(1).max(12).default(usual);
const bufferSchema = z
  .int()
  .min(4_608)
  .max(2 ** 26);
const choices = <Entry extends z.ZodType>(entry: Entry) => z.array(entry).min(1).readonly();

/** The stepper's C gets these by name. native/policy.def lists the same names. */
const kernelSchema = z.object({
  /** A node's clock may run this far ahead of the simulation, which saves most turns. To others, that is clock skew. */
  turnNs: duration(500_000),
  /** Code takes no virtual time, but each stop and each read of a clock does. Otherwise a loop would keep the clock still. */
  stopNs: duration(1_000),
  clockReadNs: duration(100),
  /**
   * The reads of a loop that only reads a clock take longer and longer, so that a calibration ends. Reads of up to the
   * first duration are always possible. Longer ones use a credit, which is larger until the node gets its first input.
   * A node earns one part in `loopShare` of its time as credit.
   */
  freeLoopStepNs: duration(4_096),
  startingLoopNs: duration(70_000_000),
  maxLoopNs: duration(5_000_000),
  loopShare: count(64),
  /** Of a thread that could go on, at each call. */
  preemptionOdds: count(8),
  /** A thread yields after at most this many reads of a clock. */
  maxClockReads: count(2_000),
  maxClockReadsWhileStalling: count(100),
  /** A thread that yields again and again is waiting for something, so it stays away for longer each time. */
  firstYieldNs: duration(10_000),
  yieldsPerDoubling: count(4),
  maxYieldDoublings: doublings(7),
  /** The same for a thread that is preempted in a spin. */
  firstSpinStallNs: duration(1_000_000),

  /** A sleep may always last longer. Runtimes that poll every few microseconds would otherwise cause most stops. */
  maxOversleepNs: duration(2_000_000),
  /** A thread that has done nothing but take this many short sleeps only watches the others, as Go's monitor thread does. */
  watcherSleeps: count(16),
  shortSleepNs: duration(100_000),
  maxWatcherOversleepNs: duration(20_000_000),
  /** Runtimes round the timeout of epoll down, and would wait a second time for the rest. */
  epollOversleepNs: duration(1_000_000),
  /** How often a call is tried again if no event says that it can go on. */
  retryNs: duration(1_000_000),
  /** The buffers of a TCP socket, unless its program sets them. A full send buffer grows up to this size. */
  maxSendBytes: bufferSchema.default(1_048_576),
  receiveBytes: bufferSchema.default(131_072),

  shortestStallNs: duration(100_000),
  /** The longest stall is 25.6 ms, which is less than the network's usual delays can be. */
  stallDoublings: doublings(8),
  /** Stalls take at most one part in this many of a node's time, so that no timeout expires because they add up. */
  stallShare: count(4),
  callOdds: count(48),
  clockReadOdds: count(2),
  /**
   * Snapshots and compactions make few calls, so the busy threads would get all stalls. Each thread therefore has a
   * share of its own for its writes to files.
   */
  writeStallShare: count(16),
  writeOdds: count(3),
  /**
   * A real snapshot takes long enough for requests to overlap with it. All seeds therefore have long stalls where a
   * thread creates a file, and where it first writes to it.
   */
  newFileDoublings: doublings(5),
  newFileSkipOdds: count(4),

  /**
   * A thread that polls or retries without a pause makes a million calls in a virtual second, which costs most of a real
   * minute. After this many calls, it gets only 1,000 a second. It earns calls back while it waits.
   */
  maxBusyCalls: count(100_000),
  busyStallNs: duration(10_000_000),
  callsPerBusyStall: count(10),
  waitPerCallNs: duration(10_000),

  fastestSyncNs: duration(200_000),
  syncSpreadNs: duration(1_000_000),
  slowSyncOdds: count(16),
  slowSyncSpreadNs: duration(16_000_000),
  /** A request of kernel AIO waits up to this long before it reaches the disk, and again before it completes. */
  aioSpreadNs: duration(500_000),
  slowAioOdds: count(16),
  slowAioSpreadNs: duration(8_000_000),
});

const threadingSchema = z
  .object({
    /** The number that programs see. Only one thread runs at a time anyway. */
    processors: z.int().min(1).max(32),
    /** Whether threads are stalled at any call and clock read while the workload runs, and not only at new files. */
    stallsAnywhere: z.boolean(),
  })
  .readonly();
/** How the threads of a run's nodes interleave. */
export type Threading = z.infer<typeof threadingSchema>;

export const PLAIN_THREADING: Threading = { processors: 1, stallsAnywhere: false };

/** Runs of Node.js programs use these defaults too, but do not store them. */
const networkSchema = z.object({
  /** Each link has a fixed delay. */
  fastestUs: duration(50),
  spreadUs: duration(950),
  /**
   * How often a packet is late, and by how much at most. Races need some messages to be much slower than a whole
   * request, which a calm network almost never provides.
   */
  tails: choices(
    z.object({ tailPpm: z.int().min(0).max(1e6), tailUs: z.int().min(1).max(1e9) }),
  ).default([
    { tailPpm: 1_000, tailUs: 20_000 },
    { tailPpm: 50_000, tailUs: 10_000 },
    { tailPpm: 100_000, tailUs: 50_000 },
    { tailPpm: 300_000, tailUs: 20_000 },
  ]),
  /** A long write arrives in chunks. Some writes are also split at a random byte, and the same share of those again. */
  chunkings: choices(
    z.object({ maxBytes: z.int().min(1).max(65_536), splitPercent: z.int().min(0).max(100) }),
  ).default([
    { maxBytes: 65_536, splitPercent: 0 },
    { maxBytes: 14_480, splitPercent: 2 },
    { maxBytes: 2_896, splitPercent: 10 },
    { maxBytes: 65_536, splitPercent: 30 },
  ]),
  chunkGapUs: duration(20),
  /** What the clients send arrives together, at multiples of this time. */
  requestBatchUs: duration(1),
  /** The send buffer of a binary's new connection. The first two are what Linux gives a connection over Ethernet. */
  firstSendBytes: choices(bufferSchema).default([46_080, 87_040, 1_048_576]),
  /** Whether datagrams overtake each other without a fault too. */
  reordersDatagrams: choices(z.boolean()).default([false, true]),
  /** A duplicate does most harm when it comes after later requests. */
  latestDuplicateUs: duration(1_000_000),
  /** After a heal, each connection's held packets have their own delay, so a node hears from some peers well before others. */
  fastestReleaseUs: duration(1_000),
  releaseSpreadUs: duration(199_000),
});

const powerLossSchema = z.object({
  /** Independent choices would almost never keep nothing or everything, so each power loss has a style. */
  styles: choices(z.enum(["no data", "ordered", "scattered", "by file"])).default([
    "no data",
    "no data",
    "ordered",
    "scattered",
    "by file",
  ]),
  /** What a file keeps in the style `by file`. */
  fileStyles: choices(z.enum(["nothing", "size", "everything", "scattered"])).default([
    "nothing",
    "size",
    "everything",
    "everything",
    "scattered",
  ]),
  /** In the style `no data`: the odds that the names survive, and then that a file's size does. */
  keptNamesOdds: count(2),
  keptSizeOdds: count(2),
  /** In the style `ordered`: the most changes that are lost, and the limit on the sectors that a torn write keeps. */
  reaches: choices(z.int().min(1).max(1e6)).default([1, 2, 4, 8, 32]),
  tornSectors: choices(z.int().min(1).max(1e6)).default([2, 8, 32]),
  /** In the style `scattered`: the odds that a sector keeps all its writes, and that a file ends at a page. */
  keptWritesOdds: count(3),
  pageEndOdds: count(2),
});

const bootSchema = z.object({
  /** How long a machine has been up when its node first starts, and when it starts after a power loss. */
  leastFirstUptimeMs: duration(1_000_000),
  firstUptimeSpreadMs: duration(864_000_000),
  leastUptimeMs: duration(5_000),
  uptimeSpreadMs: duration(55_000),
  /** That the processes get the ids of the start before the power loss. */
  sameProcessIdsOdds: count(2),
});

export const stepperPolicySchema = z
  .object({
    kernel: kernelSchema.readonly().prefault({}),
    /**
     * Runtimes make more calls on several processors, so most seeds stay plain. Two are enough for a race. With more,
     * a runtime can have an idle one while it waits for a stopped thread, and it then spins instead of yielding.
     */
    threadings: choices(threadingSchema).default([
      ...Array.from({ length: 5 }, () => PLAIN_THREADING),
      ...[1, 2, 2].map((processors) => ({ processors, stallsAnywhere: true })),
    ]),
    /**
     * Nodes get turns only at multiples of this time, and so work in batches. That saves most turns, but no fault falls
     * inside one. `kernel.turnNs` should be as long.
     */
    turnGridUs: duration(1),
    /** Unless the definition sets these variables itself. */
    env: z.record(z.string(), z.string()).readonly().default({}),
    /** The time until a process runs. Its own start then takes as long as its calls and waits do. */
    fastestStartUs: duration(1_000),
    startSpreadUs: duration(20_000),
    boot: bootSchema.readonly().prefault({}),
    network: networkSchema.readonly().prefault({}),
    powerLoss: powerLossSchema.readonly().prefault({}),
  })
  .readonly();
export type StepperPolicy = z.infer<typeof stepperPolicySchema>;

export const DEFAULT_POLICY: StepperPolicy = stepperPolicySchema.parse({});

/** Trades the fine interleavings of threads and packets for speed. */
export function inBatches(policy: StepperPolicy, turnGridUs: number): StepperPolicy {
  return {
    ...policy,
    turnGridUs,
    kernel: { ...policy.kernel, turnNs: 1_000 * turnGridUs, maxWatcherOversleepNs: 400_000_000 },
    threadings: [PLAIN_THREADING],
    // With its small heap, a Go program would collect garbage all the time.
    env: { GOGC: "800", GOMEMLIMIT: "1GiB" },
  };
}
