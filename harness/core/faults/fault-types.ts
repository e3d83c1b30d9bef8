import { z } from "zod";
import type { Seed } from "../random.ts";
import { DISK_CALLS, type DiskCall } from "./io-sites.ts";

/** The faults between clients and nodes. */
export const CLIENT_FAULTS = ["lost-response", "late-request"] as const;

export const FAULT_NAMES = [
  "partition",
  "kill",
  "pause",
  "terminate",
  "freeze",
  "power-loss",
  "corruption",
  "packet",
  "clog",
  "bandwidth",
  "reset",
  "cpu",
  "memory",
  "clock",
  "disk-full",
  "crash-point",
  "disk-error",
  "disk-slow",
  "stale-chunk",
  "membership",
  "hand-over",
  "compaction",
  "defragmentation",
  "maintenance",
  "upgrade",
  "byzantine",
  ...CLIENT_FAULTS,
] as const;
export type FaultName = (typeof FAULT_NAMES)[number];

/** One-way delay of a message between nodes. Client connections have no delay. */
const latencySchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("none") }),
  z.object({
    kind: z.enum(["constant", "uniform", "exponential"]),
    meanMs: z.number().nonnegative(),
  }),
]);

/** Parts per million. */
const ppmSchema = z.number().int().min(0).max(1_000_000);

/** The stepper's `enum disk_call` has the same order. */
export const FAILING_CALLS = [...DISK_CALLS, "read"] as const;
export type FailingCall = (typeof FAILING_CALLS)[number];
export const ONLY_SYNCS_AND_WRITES =
  "in a container, disk-error takes only call=fsync or call=write";

export function isClientFault(name: string): boolean {
  return CLIENT_FAULTS.some((it) => it === name);
}

/** What the client sees: a reset at once, or silence until it closes the connection or the fault is healed. */
export const CONNECTION_ENDS = ["reset", "hang"] as const;

/** A fault affects this share of the requests to the node that contain `match`: a text, or hex bytes after `0x`. */
const requestSelection = {
  percent: z.int().min(1).max(100),
  match: z.string().exactOptional(),
  connection: z.enum(CONNECTION_ENDS),
};
export const clientFaultSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("lost-response"), ...requestSelection }),
  // The request arrives `delayMs` after the client's side of the connection has ended.
  z.object({ kind: z.literal("late-request"), ...requestSelection, delayMs: z.int().positive() }),
]);
export type ClientFault = Readonly<z.infer<typeof clientFaultSchema>>;

/** The faults that stay active on a running node, with their parameters as schedules store them. */
export const nodeFaultSchema = z.discriminatedUnion("kind", [
  // Delays, drops, duplicates or reorders what the node sends to other nodes.
  z.object({
    kind: z.literal("packet"),
    conditions: z.object({
      latency: latencySchema,
      lossPpm: ppmSchema,
      duplicatePpm: ppmSchema,
      // These messages get an extra delay, so that later ones can overtake them.
      reorderPpm: ppmSchema,
    }),
  }),
  // Limits the total rate of the node's traffic to other nodes.
  z.object({ kind: z.literal("bandwidth"), kbitPerSecond: z.number().positive() }),
  z.object({ kind: z.literal("reset") }),
  // Limits CPU time to a percentage of one core.
  z.object({ kind: z.literal("cpu"), percent: z.number().positive() }),
  z.object({ kind: z.literal("memory"), megabytes: z.number().positive() }),
  // The wall clock jumps by `offsetMs` and then gains `driftPpm` microseconds per second.
  z.object({ kind: z.literal("clock"), offsetMs: z.number(), driftPpm: z.number() }),
  z.object({ kind: z.literal("disk-full") }),
  // Makes a server's calls of one kind fail with EIO. docs/disk-faults.md explains the fields.
  z.object({
    kind: z.literal("disk-error"),
    call: z.enum(FAILING_CALLS),
    file: z.string().exactOptional(),
    nth: z.int().positive().exactOptional(),
    count: z.int().positive().exactOptional(),
    during: z.literal("start").exactOptional(),
  }),
  z.object({ kind: z.literal("disk-slow"), delayMs: z.int().positive() }),
  z.object({ kind: z.literal("byzantine") }),
  ...clientFaultSchema.options,
]);
export type NodeFault = Readonly<z.infer<typeof nodeFaultSchema>>;
export const NODE_FAULTS = nodeFaultSchema.options.map(({ shape }) => shape.kind.value);

/** The faults that `Processes` has a method for. */
export type ProcessInjection =
  | { readonly kind: "kill" | "power-loss" | "pause" }
  | ({ readonly kind: "terminate" } & GracePeriod);

export interface GracePeriod {
  /** The time between SIGTERM and SIGKILL. Default: the driver's own. */
  readonly graceMs?: number | undefined;
}

/** A fault that a driver injects on one node. */
export type Injection =
  | NodeFault
  | ProcessInjection
  /** Suspends the node's container, including all child processes. */
  | { readonly kind: "freeze" }
  /** Terminates the node and starts the version in the `upgrade` setting, which later restarts also use. */
  | ({ readonly kind: "upgrade" } & GracePeriod)
  /** Kills the node and permanently corrupts its disk. Verified by reading the files back. */
  | { readonly kind: "corruption"; readonly corruption: FileCorruption }
  /** Cuts the power when a process of the node reaches one of the points. If none does in time, it keeps running. */
  | {
      readonly kind: "crash-point";
      readonly points: readonly CrashPoint[];
      readonly withinMs: number;
      /** How long the call waits before the crash, while the other threads go on. Default: 0. */
      readonly stallMs?: number;
      /** Default: `power-loss`. */
      readonly by?: (typeof CRASH_KINDS)[number] | undefined;
      /** The node is down, and starts with the points in place. `withinMs` counts from when it is ready. */
      readonly startsNode?: boolean;
      /** Runs while the node is stopped at the point, before other nodes can notice the crash. */
      readonly onReached?: () => Promise<void>;
    }
  /** Kills the node and gives one chunk that just changed its old contents back. If none changed, it keeps running. */
  | { readonly kind: "stale-chunk"; readonly seed: Seed };

export type InjectionOf<Kind extends Injection["kind"]> = Injection & { readonly kind: Kind };

export const CRASH_MOMENTS = [
  "before-fsync",
  "after-fsync",
  "before-rename",
  "after-rename",
  "before-write",
  "after-write",
  "before-truncate",
  "after-truncate",
  "before-create",
  "after-create",
  "before-unlink",
  "after-unlink",
] as const;

export const CRASH_KINDS = ["power-loss", "kill"] as const;
export const CRASH_PHASES = ["start", "failover"] as const;

/** A moment at the `nth` system call of a kind from now on. */
export interface CrashPoint {
  readonly at: (typeof CRASH_MOMENTS)[number];
  readonly nth: number;
  /** A pattern for `matchesFile`. Default: any file. */
  readonly file?: string;
  /** Only under a stepper: calls count from the injection, but none reaches the point before this time. Default: 0. */
  readonly afterMs?: number;
  /** Only under a stepper: all calls count, but only the first after a call of this kind reaches the point. */
  readonly follows?: DiskCall;
  /** Only under a stepper, with `before-write`: only writes that a kill can tear count, and a part of the last one is made. */
  readonly tears?: boolean;
}

export const FILE_CORRUPTION_KINDS = ["bit-flip", "misdirected", "truncate", "wipe"] as const;
export const CORRUPTED_DATA = ["new", "any"] as const;

/** A corruption to inject. `seed` determines the file and the offset. */
export interface FileCorruption {
  /**
   * `misdirected`: a record overwrites another record instead of going to its own position. `truncate`: the end of a
   * file is lost, which looks like a crash to the host. `wipe`: all files are emptied, so the node restarts with its
   * old identity and no state. The last two are undetectable, so they require the bound `none`.
   */
  readonly kind: (typeof FILE_CORRUPTION_KINDS)[number];
  readonly bound: CorruptionBound;
  readonly seed: Seed;
  /** For a server: a pattern for `matchesFile`. Default: any file. */
  readonly file?: string | undefined;
  /** For a server: `new` is the data that it wrote after the cluster was ready, if there is any. Default: `any`. */
  readonly data?: (typeof CORRUPTED_DATA)[number] | undefined;
}

/**
 * `found-out`: only corruption that the host is certain to detect, so that the node refuses to start. The node never
 * forgets what it acknowledged, and a system that tolerates permanent node failures tolerates this too.
 * `none`: any corruption, including at the end of a file. A node that forgets acknowledged votes or entries can leave
 * them on less than a majority, which no consensus protocol is guaranteed to survive (Alagappan et al., "Protocol-Aware
 * Recovery for Consensus-Based Storage", FAST 2018).
 */
export type CorruptionBound = "found-out" | "none";

/** A name from `faultline list faults`. `hand-over` is the earlier name of `leader-transfer`. */
export type AcceptedFaultName = FaultName | "leader-transfer";

/** Stored files and `--json` keep the name `hand-over`. */
export function storedFaultName<Name>(name: Name | "leader-transfer"): Name | "hand-over" {
  return name === "leader-transfer" ? "hand-over" : name;
}

export function displayFaultName(name: string): string {
  return name === "hand-over" ? "leader-transfer" : name;
}

/** Whether this is an admin operation that is over once it is executed, so that its heal does nothing. */
export function isMomentary(fault: string): boolean {
  return ["hand-over", "compaction", "defragmentation", "maintenance", "upgrade"].includes(fault);
}
