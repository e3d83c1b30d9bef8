import type { Session } from "../client/client.ts";
import type { Evidence } from "../core/faults/evidence.ts";
import type { Injection, InjectionOf, ProcessInjection } from "../core/faults/fault-types.ts";
import type { FaultName } from "../core/faults/faults.ts";
import type { IoSite } from "../core/faults/io-sites.ts";
import type { FirstStart, Incident, SocketRemark } from "../core/history/notes.ts";
import type { Stall } from "../core/history/stalls.ts";
import type { NodeId } from "../core/ids.ts";
import type { NodeNote } from "../core/verdicts/blocking.ts";
import type { NotTested } from "../core/verdicts/not-tested.ts";
import type { NodeView } from "../node/program.ts";
import type { PlacedEndpoint } from "./server/endpoint.ts";

/**
 * A running system under test, independent of the driver. Every driver passes `cluster.contract.ts`.
 *
 * A driver only applies a given fault to a given node. The nemesis chooses the targets and the timing. A fault that the
 * driver does not support rejects with a HarnessError.
 */
export interface Cluster {
  readonly driver: "sim" | "local" | "docker" | "kubernetes";
  /** Whether the simulator runs nodes as real processes, under a stepper. */
  readonly isStepped?: boolean;
  readonly nodes: readonly NodeId[];
  readonly network: Network;
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;

  /**
   * Starts all nodes and waits until each is ready for clients.
   * @throws HarnessError with the node, its exit status or unanswered `init`, and its last output.
   */
  start(): Promise<void>;
  /** Stops all nodes. Never throws, and is safe to call at any time and more than once. */
  stop(): Promise<void>;
  /** Opens a client session with a unique id. */
  openSession(): Session;
  /**
   * The node's self-reported state. Null if the node is down, times out or does not support the request.
   * @param part with `leader`, a server is spared the request for its members. Default: everything.
   */
  inspect(node: NodeId, part?: "leader"): Promise<NodeView | null>;
  /** Unplanned failures, such as a node crash or malformed output, oldest first. */
  incidents(): readonly Incident[];
  /** Registers a listener that is called synchronously for each new incident. */
  onIncident(listener: (incident: Incident) => void): void;
  /**
   * The events of the kinds in `core/verdicts/blocking.ts` that nodes logged, unordered and timed by the cluster's clock. Call
   * this after the cluster has stopped. Never throws.
   */
  nodeNotes(): readonly NodeNote[];
  /** What the simulator could not show about the programs that ran. Default: nothing. */
  limits?(): readonly NotTested[];
  /** The crashes that the plan injected during `start`. If a node did not survive them, `start` still resolves. */
  firstStart?(): FirstStart | null;
  /**
   * For how long no connection between nodes has waited for a retransmission or a keep-alive probe: 0 while one does.
   * Absent if the driver cannot tell.
   */
  settledForMs?(): number;
  /** Lets the simulator stall threads from now on, if the seed has stalls. Replaces the previous duration. */
  allowStallsFor?(ms: number): void;
  /** The stalls at code sites, on the driver's clock. Null or absent if no sites are known. */
  stalls?(): readonly Stall[] | null;
  /** How often stepped threads have stopped so far. Unlike CPU time, this measure of work repeats. */
  stopCount?(): number;
  /** Stops virtual time after the current event, until `work` is done outside the simulation. */
  suspendFor?(work: () => Promise<void>): void;
  /** Reports each I/O event just before it happens. Call this before `start`. Absent if the driver cannot see them. */
  watchIo?(listener: IoListener): void;
  /** The proxy for clients in this process. Undefined unless the plan has a fault between clients and nodes. */
  clientProxy?(nodes: PlacedEndpoint["nodes"]): Promise<ClientRoutes> | undefined;
  /** The syncs and renames that the servers have made so far. Null or absent if they are not recorded. */
  ioSites?(): readonly IoSite[] | null;
  /** On the driver's clock. Absent unless sockets are simulated. */
  socketRemarks?(): readonly SocketRemark[];
  /** Message counts by outcome. Null if the driver cannot observe messages. */
  messageCounts(): MessageCounts | null;
}

/** The two ways in which a client's connections get to the proxy. */
export interface ClientRoutes {
  /** The endpoint with the proxy's ports, which also native addons and child processes can use. */
  endpointOf(endpoint: PlacedEndpoint): PlacedEndpoint;
  /** Calls `work`, whose connections to any address of a node go through the proxy. */
  intercept<T>(work: () => T): T;
}

/** A write to a socket or a change of a file by a Node.js program. */
export interface IoEvent {
  readonly node: NodeId;
  /** Equal for the events of one site in the program: `db: DELETE FROM outbox WHERE id = *`. */
  readonly name: string;
  /** The receiver of a socket write. Null for a file. */
  readonly peer: string | null;
  /** Set for a server's write to a program. Such an event serves only for traps inside the message. */
  readonly isFromServer?: true;
}

/** Stops at an I/O event. For a socket, `after` is when the peer has read the write. */
export interface IoTrap {
  readonly when: "before" | "after";
  /** With `after`: stop when the peer has read this part of the write. Default: all of it. */
  readonly percent?: number | undefined;
  /** Ends the process on the spot, as this fault does. The fault must then be injected in `onReached`. */
  readonly halt: "kill" | "power-loss" | null;
  onReached(): void;
}

/** It runs inside the program's call, so it must not start anything. */
export type IoListener = (event: IoEvent) => IoTrap | null;

export interface MessageCounts {
  readonly sent: number;
  readonly delivered: number;
  /** Dropped by a partition, by packet loss, or because the receiver was down. */
  readonly dropped: number;
  /** How many of the sent messages did not involve a client. Absent if the driver cannot distinguish them. */
  readonly betweenServers?: number;
}

/** Why a message was not delivered. */
export type Loss = "cut" | "loss" | "clogged" | "receiver-down";

/** Jepsen's grudge: for each node, the nodes whose messages it drops. Can express one-way partitions. */
export type Grudge = ReadonlyMap<NodeId, ReadonlySet<NodeId>>;

/** The result of verifying that a fault, or its healing, took effect. */
export interface Verification {
  readonly holds: boolean;
  readonly evidence: Evidence | null;
  /** Why verification did not hold, if that is not a failure: the machine or the node lacks some or all of the support. */
  readonly unsupported?: string;
  /** What the fault does not cover although it holds, such as a route around a partition. */
  readonly gaps?: readonly string[];
  /**
   * After a partition was healed or replaced: how many of the system's own packets or messages it dropped, not counting
   * probes. The evidence has the same field. Absent if the driver cannot count.
   */
  readonly droppedTraffic?: number;
  /** Present if the links are still being probed. `holds` then says only that the rules were read back. */
  readonly probes?: Probes;
}

export interface Probes {
  /** The result for the links that have one. Probes do not complete if network faults change in the meantime. */
  soFar(): Verification & { readonly isComplete: boolean };
  /** Waits for the result of every link. Call this at once, and change no partition until it resolves. */
  finish(): Promise<Verification>;
}

/** Waits for the probes that are still running, and adds their result. @throws HarnessError if an agent has exited. */
export async function afterProbes({ probes, ...applied }: Verification): Promise<Verification> {
  if (!probes) return applied;
  const { evidence, holds } = await probes.finish();
  const both = { ...evidence, ...applied.evidence };
  return { ...applied, holds: holds && applied.holds, evidence: both };
}

export interface Network {
  /** Replaces the current partition with `grudge`, with no gap, and reopens all other links. Verified by probing every link. */
  partition(grudge: Grudge): Promise<Verification>;
  /** Reopens every link. Idempotent. Verified by probing every link between running nodes. */
  heal(): Promise<Verification>;
  /**
   * Replaces the set of clogged links with `clogs`; an empty list unclogs all links. A clogged link buffers new and
   * in-flight messages and later delivers them in order, all at once. Messages are lost only if the buffer overflows.
   * Verified on the links whose clog starts immediately. The evidence of the next call reports how many messages were
   * buffered on each link.
   */
  clog(clogs: readonly Clog[]): Promise<Verification>;
}

/** A directed link that temporarily buffers messages instead of delivering them. */
export interface Clog {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Milliseconds until the clog starts. Default: immediately. */
  readonly afterMs?: number;
  /** Duration in milliseconds. Default: until the links are unclogged. */
  readonly forMs?: number;
}

export type LinkConditions = InjectionOf<"packet">["conditions"];
export type Latency = LinkConditions["latency"];

export const PERFECT_LINKS: LinkConditions = {
  latency: { kind: "none" },
  lossPpm: 0,
  duplicatePpm: 0,
  reorderPpm: 0,
};

/** The control of node processes. Supervisors and hooks use it too, so it has methods for the basic faults. */
export interface Processes {
  /** Sends SIGKILL to the node and its children. Verifies that the process is gone. No effect if it is down. */
  kill(node: NodeId): Promise<Verification>;
  /** Sends SIGTERM, then SIGKILL if the grace period runs out. Verified like {@link kill}. */
  terminate(node: NodeId, graceMs?: number): Promise<Verification>;
  /** Kills the node and discards its unsynced writes. Verified like {@link kill}; the evidence lists the losses. */
  losePower(node: NodeId): Promise<Verification>;
  /**
   * Lets `afterSyncs` more syncs complete, then blocks all syncs until the node exits. Verified by the response of the
   * node's host. Absent for third-party programs.
   */
  readonly stallDisk?: (node: NodeId, afterSyncs: number) => Promise<Verification>;
  /** Whether the disk has corruption that the node's host detects, so that the node refuses to start. */
  isCorrupted(node: NodeId): boolean;
  /** Restarts a stopped node on its existing data and waits until it is ready. Verified by its response. */
  restart(node: NodeId): Promise<Verification>;
  /** Sends SIGSTOP. Verified by the process state. */
  pause(node: NodeId): Promise<Verification>;
  /** Sends SIGCONT. Verified by the process state. */
  resume(node: NodeId): Promise<Verification>;
  state(node: NodeId): ProcessState;
  /**
   * Resolves after the given number of disk writes, while the last one is still unsynced, or after a timeout. A crash
   * at that moment is most likely to lose data. Absent if the driver cannot observe writes.
   */
  readonly untilWriting?: (nodes: readonly NodeId[], patience: WriteWait) => Promise<void>;
}

export interface WriteWait {
  readonly withinMs: number;
  /** The number of writes to wait for, summed over all nodes. */
  readonly writes: number;
  /** `overwrite` counts only writes that replace a whole file, such as a vote or a snapshot. */
  readonly kind: "any" | "overwrite";
  /** Delay between the last write and resolving. May be fractional. */
  readonly lagMs: number;
}

export type ProcessState = "running" | "paused" | "frozen" | "down";

export interface CorruptionVerification extends Omit<Verification, "probes"> {
  readonly isDetected: boolean;
}

/** All other faults of single nodes. A node has at most one of each kind. */
export interface NodeFaults {
  /** Injects the fault, replacing any of the same kind. Verified by reading settings back and by probing. */
  inject<Fault extends Exclude<Injection, ProcessInjection>>(
    node: NodeId,
    fault: Fault,
  ): Promise<Injected<Fault>>;
  /**
   * Heals the fault and restarts the node if the fault crashed it. Idempotent. Verified by reading settings back and,
   * after a restart, by the node's response.
   */
  heal(node: NodeId, kind: Injection["kind"]): Promise<Verification>;
}

/** The result of an injection. It is null, and the node keeps running, if its disk has no data to corrupt. */
export type Injected<Fault> = Fault extends { kind: "corruption" }
  ? Verification | null
  : Verification;

/** For each fault: null if the driver can inject it on this machine, otherwise the reason why it cannot. */
export type Capabilities = Readonly<Record<FaultName, string | null>>;

/** Stepped nodes take as long as real ones to elect a leader or to change members. */
export function runsRealPrograms({
  driver,
  isStepped,
}: Pick<Cluster, "driver" | "isStepped">): boolean {
  return driver !== "sim" || isStepped === true;
}
