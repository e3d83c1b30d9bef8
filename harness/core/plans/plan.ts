import { z } from "zod";
import { burstSchema, phaseSchema } from "../faults/episodes.ts";
import { CRASH_KINDS, CRASH_MOMENTS } from "../faults/fault-types.ts";
import { FAULT_NAMES, faultAimSchema } from "../faults/faults.ts";
import { scheduleSchema } from "../faults/schedule.ts";
import { AUDITED_OPERATIONS } from "../history/audit.ts";
import { logPatternSchema } from "../history/log-lines.ts";
import { MOCK_FAULTS } from "../history/notes.ts";
import { CONSISTENCY_MODELS, TRANSACTION_MODELS } from "../verdicts/consistency.ts";
import { codeSitesSchema, type StallPolicy } from "./code-sites.ts";
import { loadSchema } from "./load.ts";
import { overloadSchema } from "./overload.ts";
import { isStartDate } from "./start-time.ts";
import { stepperPolicySchema } from "./stepper-policy.ts";
import { thresholdsSchema } from "./thresholds.ts";
import { TOPOLOGY_NAMES } from "./topology.ts";

const latencySchema = z
  .object({
    kind: z.enum(["none", "constant", "uniform", "exponential"]),
    meanMs: z.number().nonnegative(),
  })
  .readonly();

export const KEY_DISTRIBUTIONS = ["exponential", "uniform"] as const;

const transactionShapeSchema = z
  .object({
    minLength: z.number().int().positive(),
    maxLength: z.number().int().positive(),
    /** After at most this many writes, a key is retired and replaced by a new one. */
    maxWritesPerKey: z.number().int().positive(),
    /** Zipf: most keys are retired after a few writes. Default: every key gets `maxWritesPerKey`. */
    writesPerKey: z.literal("zipf").exactOptional(),
    /** Exponential: each key is used twice as often as the one before it. */
    keyDistribution: z.enum(KEY_DISTRIBUTIONS),
  })
  .readonly();
/** The number of micro-operations per transaction, and how their keys are chosen. */
export type TransactionShape = z.infer<typeof transactionShapeSchema>;

export const DEFAULT_TRANSACTION_SHAPE: TransactionShape = {
  minLength: 1,
  maxLength: 4,
  maxWritesPerKey: 64,
  writesPerKey: "zipf",
  keyDistribution: "exponential",
};

/** The command that starts a node of a third-party system. */
const binarySchema = z
  .object({ path: z.string(), args: z.array(z.string()).readonly() })
  .readonly();

const auditSchema = z
  .object({
    operation: z.enum(AUDITED_OPERATIONS),
    /** Whether each node is killed and restarted before it is read. */
    restarts: z.boolean(),
    /** How long an incomplete replica may go without gaining a write. */
    timeoutMs: z.number().int().positive(),
    repairsOnRequest: z.boolean(),
    /** Whether the replicas are also compared after each episode. */
    betweenEpisodes: z.literal(true).exactOptional(),
    /** Whether this audit restarts no node, because the last episode or other runs of its hunt do. */
    followsRestart: z.literal(true).exactOptional(),
  })
  .readonly();
export type Audit = z.infer<typeof auditSchema>;

const modelsSchema = z.array(z.enum([...CONSISTENCY_MODELS, ...TRANSACTION_MODELS])).readonly();

/** See client-groups.ts. Fields that a plan has too mean the same. */
const clientGroupSchema = z
  .object({
    workload: z.string(),
    fromMs: z.number().nonnegative(),
    /** From the plan's time limit on, the group also works while the run waits for recovery. */
    untilMs: z.number().nonnegative(),
    concurrency: z.number().int().positive(),
    rate: z.number().nonnegative(),
    keyCount: z.number().int().positive(),
    /** Is added to each key of the workload. */
    firstKey: z.number().int().nonnegative(),
    transactions: transactionShapeSchema.exactOptional(),
    load: loadSchema.exactOptional(),
    /** Default: the system's claims for this workload. */
    models: modelsSchema.exactOptional(),
    /** Each client works only while the earlier clients of its node are busy. */
    hasSpares: z.literal(true).exactOptional(),
    isAudited: z.literal(true).exactOptional(),
    /** The mean number of operations in each of the plan's `volleys`. Default: they arrive steadily, at `rate`. */
    perVolley: z.number().nonnegative().exactOptional(),
    /** The number of unrecorded writes that go with each operation. */
    fillers: z.int().min(1).max(100).exactOptional(),
  })
  .readonly();

/** Everything that determines a run: plan.json. */
export const planSchema = z
  .object({
    schema: z.literal(1),
    system: z.string(),
    /** Null for a built-in system. */
    binary: binarySchema.nullable(),
    /** The configuration file that defines the system, for a user's own service. */
    service: z.object({ config: z.string() }).readonly().exactOptional(),
    bugs: z.array(z.string()).readonly(),
    settings: z.record(z.string(), z.string()).readonly(),
    /** The version of the third-party server, on which its claims can depend. Absent if it is unknown. */
    serverVersion: z.string().exactOptional(),
    /** The version of each role for which it is known. */
    roleVersions: z.record(z.string(), z.string()).readonly().exactOptional(),
    /** What ran each third-party server in the simulator, by role. Plans of earlier releases have none, and use PGlite. */
    engines: z
      .record(z.string(), z.object({ name: z.string(), version: z.string() }).readonly())
      .readonly()
      .exactOptional(),
    /** Set if the simulator ran programs under a stepper. A replay is exact with the same programs and kind of machine. */
    stepper: z
      .object({
        /** The stepped roles. A system without roles uses its own name. Empty if only client programs are stepped. */
        roles: z.array(z.string()).readonly(),
        /** The digest of each file or folder that the commands name. */
        programs: z.record(z.string(), z.string()).readonly(),
        kernel: z.string(),
        processor: z.string(),
        /** The version of the simulator's model of Linux. Default: 1. */
        model: z.int().positive().exactOptional(),
        /** Absent in plans of model 1, which get the defaults. */
        policy: stepperPolicySchema.exactOptional(),
        /** Default: the run has neither coverage nor stalls at code sites. */
        sites: codeSitesSchema.exactOptional(),
      })
      .readonly()
      .exactOptional(),
    /** Whether shrinking made this plan of stepped programs, so that its last episodes are those that matter. */
    isShrunk: z.literal(true).exactOptional(),
    /** How often shrinking saw this plan of stepped programs fail, each time with other noise. Default: not measured. */
    failureRate: z
      .object({ failures: z.int().positive(), runs: z.int().positive() })
      .readonly()
      .exactOptional(),
    workload: z.string(),
    keyCount: z.number().int().positive(),
    /** Several workloads, of which `workload` is the first. Default: all clients run `workload`. */
    groups: z.array(clientGroupSchema).min(1).readonly().exactOptional(),
    /** The workload of the group that had a violation. It names the run folder. Default: `workload`. */
    failedWorkload: z.string().exactOptional(),
    /** Written values range from 0 up to this number. Null: every written value is unique. */
    valueCount: z.number().int().positive().nullable(),
    /** Default: `DEFAULT_TRANSACTION_SHAPE`. */
    transactions: transactionShapeSchema.exactOptional(),
    load: loadSchema.exactOptional(),
    /** The neighbor topology, for workloads that send one to the nodes. Default: a grid. */
    topology: z.enum(TOPOLOGY_NAMES).exactOptional(),
    /** The minimum fraction of operations that must succeed. Default: no minimum. */
    availability: z.number().min(0).max(1).exactOptional(),
    /** Limits on outages, recovery time and latency. Default: no limits. */
    thresholds: thresholdsSchema.exactOptional(),
    /** Default: the rate is constant. */
    overload: overloadSchema.exactOptional(),
    /** The system defines the workload, so a built-in workload with the same name must not check the run. */
    hasOwnWorkload: z.literal(true).exactOptional(),
    /** Patterns for log lines that are violations, as `logPattern` parses them. Default: none. */
    failOnLog: z.array(logPatternSchema).readonly().exactOptional(),
    /** Patterns for log lines that are never violations. Default: none. */
    ignoreLog: z.array(logPatternSchema).readonly().exactOptional(),
    /** Parts of the names of failure groups that do not make the run invalid. Default: none. */
    knownFailures: z.array(z.string()).readonly().exactOptional(),
    /** The models that the user requires. Default: the system's claims. */
    consistencyModels: modelsSchema.exactOptional(),
    /** Operations per second over all workers. 0 means no operations. */
    rate: z.number().nonnegative(),
    /** The most operations per second in the recovery period. Default: `rate`. */
    recoveryRate: z.number().positive().exactOptional(),
    /** Operations start in groups of this many, at the same average rate. Default: 1. */
    burstSize: z.number().int().positive().exactOptional(),
    concurrency: z.number().int().positive(),
    timeLimitMs: z.number().int().nonnegative(),
    callTimeoutMs: z.number().int().positive(),
    /** How long a third-party program has to respond to `init`. Default: the same as in Maelstrom. */
    initTimeoutMs: z.number().int().positive().exactOptional(),
    driver: z.enum(["local", "docker", "kubernetes", "sim"]),
    nodes: z.array(z.string()).readonly(),
    /** The nodes of each role, in dependency order. Absent if the system has no named roles. */
    roles: z.record(z.string(), z.array(z.string()).readonly()).readonly().exactOptional(),
    /** The faults that each mock injects, by role. Absent if there is no mock, and in plans of earlier releases. */
    mockFaults: z
      .record(z.string(), z.array(z.enum(MOCK_FAULTS)).readonly())
      .readonly()
      .exactOptional(),
    latency: latencySchema,
    lossPpm: z.number().int().nonnegative(),
    duplicatePpm: z.number().int().nonnegative(),
    reorderPpm: z.number().int().nonnegative(),
    /** Simulated Node.js programs only: the most that a file system call takes beyond the usual 220 µs. Default: 0. */
    diskLatencyMs: z.number().int().nonnegative().exactOptional(),
    faults: z.array(z.enum(FAULT_NAMES)).readonly(),
    /**
     * The subset of `faults` that came with the defaults or with `all`. The run can be VALID although some of them had
     * no effect. Default: none, so all faults count as requested by name.
     */
    optionalFaults: z.array(z.enum(FAULT_NAMES)).readonly().exactOptional(),
    /** The entries of the fault list for each fault that has a target or a duration. Default: none. */
    aimedFaults: z
      .array(faultAimSchema.extend({ fault: z.enum(FAULT_NAMES) }).readonly())
      .readonly()
      .exactOptional(),
    /** How long a fault that is aimed at the leader waits for another node to lead. Default: it does not wait. */
    failoverTimeoutMs: z.number().int().nonnegative().exactOptional(),
    /** Whether such waits extend `timeLimitMs`, by at most `failoverTimeoutMs` in all. Default: false. */
    extendsForFailover: z.boolean().exactOptional(),
    /** The most time that the run adds until each I/O site has had its crashes. Default: none. */
    crashTourMs: z.number().nonnegative().exactOptional(),
    /** A stepped node crashes once at each of these points that it reaches before it is first ready. Default: no node does. */
    firstStartCrashes: z
      .object({
        node: z.string(),
        by: z.enum(CRASH_KINDS),
        points: z
          .array(z.object({ at: z.enum(CRASH_MOMENTS), file: z.string(), nth: z.int().positive() }))
          .readonly(),
      })
      .readonly()
      .exactOptional(),
    /** Whether the pages of a stepped node's failed sync stay dirty, for a system that may lose no unsynced data. Default: false. */
    keepsFailedSyncs: z.boolean().exactOptional(),
    /** With `scenes`, clients only read after a heal, until this many reads succeed. Default: 20. */
    readsAfterHeal: z.int().nonnegative().exactOptional(),
    /** A simulated plan without it is from an earlier release, and keeps that release's waits for stuck nodes. */
    strictRecovery: z.boolean().exactOptional(),
    /** Faults omitted from the defaults or from `all` because the driver, the machine or the system's claims exclude them. */
    leftOutFaults: z.array(z.object({ fault: z.enum(FAULT_NAMES), why: z.string() })).readonly(),
    /** The subset of `faults` that the system does not claim to tolerate. Default: none. */
    faultsBeyondClaim: z.array(z.enum(FAULT_NAMES)).readonly().exactOptional(),
    /** The node ports that partitions block. Empty: all ports and protocols. */
    partitionPorts: z.array(z.number().int().positive()).readonly(),
    nemesisIntervalMs: z.number().int().positive(),
    /** A fixed schedule of operations and faults. Null: they are generated from the seed during the run. */
    schedule: scheduleSchema.nullable(),
    /** The faults of each phase of a cluster's hunt. A `schedule` replaces them. Default: the run chooses its own faults. */
    phases: z.array(phaseSchema).readonly().exactOptional(),
    /** In a simulated hunt, the groups send together: around each fault, and otherwise about every `gapMs`. */
    volleys: z
      .object({ gapMs: z.number().positive(), firstBurst: burstSchema.exactOptional() })
      .readonly()
      .exactOptional(),
    /** A simulated partition holds TCP's packets back until its heal. Default: it drops them, and they are retransmitted. */
    holdsPackets: z.boolean().exactOptional(),
    /** Seeds the simulator's network, disk and timing randomness. Other drivers ignore it. */
    noiseSeed: z.number().int().nonnegative(),
    /**
     * Simulator only: the time that a random majority has at the end to make progress while the other nodes stay
     * faulty. 0 disables the check.
     */
    livenessMs: z.number().int().nonnegative(),
    /**
     * The time between SIGTERM and SIGKILL for roles without a `gracePeriod`. Default: the driver's own. A simulated plan
     * of a service without it is from an earlier release, and keeps that release's restarts and probes too.
     */
    gracePeriodMs: z.number().int().positive().exactOptional(),
    /** Simulator only: the time at which wall clocks start, in ISO 8601. Default: January 1, 2026, UTC. */
    startTime: z
      .string()
      .refine(isStartDate, "expected a time such as 2030-06-01T12:00:00Z")
      .exactOptional(),
    /** The maximum wait between healing and the final operations. */
    recoveryMs: z.number().int().nonnegative(),
    /** Simulator only: replaces the system's `recoveryTimeout`. Shrinking uses it to try candidates quickly. */
    recoveryTimeoutMs: z.number().int().positive().exactOptional(),
    /** Simulator only: the run starts with one fault that lasts this long, or until this many events have run. */
    longOutage: z
      .object({
        fault: z.enum(FAULT_NAMES),
        durationMs: z.number().int().positive(),
        maxEvents: z.number().int().positive(),
        /** How often the fault is injected, while events are left. Default: 1. */
        count: z.number().int().positive().exactOptional(),
      })
      .readonly()
      .exactOptional(),
    /** The audit of replicas that ends the run. Default: none. */
    audit: auditSchema.exactOptional(),
    checkerTimeoutMs: z.number().int().positive(),
    /** Whether transactions without a known anomaly are valid even if a model is undecided. Default: false. */
    allowUndecided: z.boolean().exactOptional(),
    /** The allowed targets of each fault. Default: all targets. */
    faultTargets: z
      .partialRecord(z.enum(FAULT_NAMES), z.array(z.string()).readonly())
      .readonly()
      .exactOptional(),
    /**
     * Whether faults run as episodes designed to expose bugs, each starting as soon as the previous one heals.
     * Default: fault types take turns in rounds.
     */
    scenes: z.boolean().exactOptional(),
    /** Whether each fault starts and stops at independent random times, as in Jepsen. Default: `scenes` decides. */
    flipFlops: z.boolean().exactOptional(),
    /** Whether kills, power losses and resets wait for I/O events of simulated Node.js programs. Default: false. */
    ioFaults: z.boolean().exactOptional(),
    /**
     * Where those faults fall: around any write, inside a message between nodes, or around the rare writes of a long
     * run. `requests` pauses a program that awaits a response. Default: around any write, but not if the fault has a target.
     */
    ioSearch: z.enum(["writes", "messages", "timers", "requests"]).exactOptional(),
    /**
     * Whether a schedule's faults start without first asking the nodes who leads, which takes time, and whether its
     * last operations run even if the clients are behind. Default: false.
     */
    exactSchedule: z.boolean().exactOptional(),
    /** Whether every second crashed node restarts within milliseconds. Default: false. */
    quickRestarts: z.boolean().exactOptional(),
    /**
     * Whether corruption can hit any data on any number of nodes, which no system is guaranteed to survive. Default:
     * only corruption that the host detects, on a minority of nodes.
     */
    unboundedDamage: z.boolean().exactOptional(),
    /** Whether the syncs and renames of servers are intercepted from their start. Default: false. */
    ioSites: z.boolean().exactOptional(),
    /** Whether every second client only reads. Default: false. */
    readers: z.boolean().exactOptional(),
    /**
     * Whether to skip invariant checks and rely on the history alone. Default: the simulator checks after every event.
     */
    ignoresInvariants: z.boolean().exactOptional(),
    /** How many times a client sends an unanswered request with the same `msg_id`. Default: 1. */
    requestCopies: z.number().int().positive().exactOptional(),
    /**
     * Whether the run is part of a hunt. It then takes no measurements. See also `mayHaveGaps`.
     * Default: false.
     */
    isOneOfMany: z.boolean().exactOptional(),
    seed: z.number().int().nonnegative(),
    /** ISO 8601, UTC. */
    startedAt: z.string(),
    /** The command that repeats this run. */
    reproduce: z.string(),
    versions: z.object({ faultline: z.string(), node: z.string() }).readonly(),
  })
  .readonly();

export type Plan = z.infer<typeof planSchema>;

/** Whether the nodes are real processes, which stepped nodes are too. They get the same verdicts and timeouts. */
export function hasRealPrograms({ driver, stepper }: Pick<Plan, "driver" | "stepper">): boolean {
  return driver !== "sim" || Boolean(stepper?.roles.length);
}

/** As in Docker. */
export const SIMULATED_GRACE_PERIOD = { gracePeriodMs: 10_000 } satisfies Partial<Plan>;

/** Bursts start at least this often per second, so that the short recovery period of a hunt always has requests. */
const MIN_BURST_RATE = 5;

/** The number of operations that start together. */
export function burstSizeOf({ burstSize = 1, overload, rate }: Plan): number {
  return overload ? 1 : Math.max(1, Math.min(burstSize, Math.floor(rate / MIN_BURST_RATE)));
}

/** The nodes that faults can hit. Mocks have their own faults, and belong to no role of the plan. */
export function faultableNodes({ nodes, roles }: Pick<Plan, "nodes" | "roles">): Plan["nodes"] {
  if (roles === undefined) return nodes;
  return nodes.filter((node) => Object.values(roles).some((members) => members.includes(node)));
}

/**
 * Whether a run need not test each of its faults and operation types. A simulated hunt without binaries has
 * thousands of tiny runs and its own probes for recovery, and a shrunk schedule has only what its failure needs.
 */
export function mayHaveGaps(plan: Plan): boolean {
  const { isOneOfMany = false, schedule } = plan;
  return (
    isOneOfMany && (!hasRealPrograms(plan) || (schedule !== null && !schedule.generatesOperations))
  );
}

/** The plan of binaries with other stalls at code sites, or with none. */
export function withStalls(plan: Plan, stalls: StallPolicy | null): Plan {
  if (plan.stepper === undefined) return plan;
  const { stalls: _, ...sites } = plan.stepper.sites ?? {};
  return { ...plan, stepper: { ...plan.stepper, sites: { ...sites, ...(stalls && { stalls }) } } };
}

/** The mean time until a node handles a message. */
export function delayMsOf({ latency, stepper }: Plan): number {
  return latency.meanMs + Math.floor((stepper?.policy?.turnGridUs ?? 0) / 2_000);
}
