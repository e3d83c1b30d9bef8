import type { Client, Session } from "../harness/client/client.ts";
import type { OldWorkloadMembers } from "../harness/compat/old-names.ts";
import type { History } from "../harness/core/history/history.ts";
import type { MockRequest } from "../harness/core/history/mock-calls.ts";
import type { NodeId } from "../harness/core/ids.ts";
import type { Plan, TransactionShape } from "../harness/core/plans/plan.ts";
import type { TopologyName } from "../harness/core/plans/topology.ts";
import type { Seed } from "../harness/core/random.ts";
import type { Clock } from "../harness/core/time/clock.ts";
import type { Checker } from "../harness/core/verdicts/checker.ts";
import type { ClaimedModel } from "../harness/core/verdicts/consistency.ts";
import type { Generator, OpTemplate } from "../harness/generator/generator.ts";
import type { Body } from "../harness/node/message.ts";

/** What a client that waits can use of the run that it is part of. */
export interface RunningTest {
  readonly clock: Clock;
  readonly interrupt: AbortSignal;
  /** Whether time is virtual, so that waiting costs little. */
  readonly isSimulated: boolean;
  /** Shows progress to the user. */
  log(message: string): void;
  /** The history so far. */
  history(): History;
  /** The task of each call that a mock has performed so far. Undefined if the role is no mock. */
  effectsAt(role: string): readonly string[] | undefined;
}

/** The run options that a workload may depend on. */
export interface WorkloadOptions {
  readonly seed: Seed;
  readonly nodes: readonly NodeId[];
  readonly concurrency: number;
  readonly keyCount: number;
  /** Written values are random integers below this number. Null: every written value is unique. */
  readonly valueCount: number | null;
  /** How long a client waits for one reply. */
  readonly callTimeoutMs: number;
  /** Whether every second client only reads, if the workload has reads. Default: false. */
  readonly readers?: boolean;
  /** The run starts operations in groups of this many, which should contend for one key. Default: 1. */
  readonly burstSize?: number;
  /** Whether writes rotate through groups of keys, if the workload supports that. Default: false. */
  readonly turns?: boolean;
  /** Whether the claim can be checked only by final reads that wait for the replicas to converge. Default: false. */
  readonly awaitsConvergence?: boolean;
  /** Whether clients must make progress at the end while some nodes are still down. Default: false. */
  readonly nodesStayAway?: boolean;
  /** The system's settings for this run (`--set key=value`). */
  readonly settings: Plan["settings"];
  /** The neighbor topology, for workloads that send one to the nodes. Default: a grid. */
  readonly topology?: TopologyName;
  /** The shape of generated transactions. Default: `DEFAULT_TRANSACTION_SHAPE`. */
  readonly transactions?: TransactionShape;
  readonly load?: Plan["load"] | undefined;
  /** The models that the run is checked against. Default: none are claimed. */
  readonly claimed?: readonly ClaimedModel[] | null;
  /** The methods of the system's own client. Nodes that speak Maelstrom's protocol have at most their `optionalRequests`. */
  readonly clientMethods?: readonly string[] | undefined;
  /** Set for the clients of a run. */
  readonly run?: RunningTest;
}

/** @param attempt differs on each retry. */
type RequiredOperations = (
  client: number,
  options: WorkloadOptions,
  attempt: number,
) => readonly OpTemplate[];

/** A generator of operations, a client that executes them, and checkers for the resulting history. */
export interface Workload extends OldWorkloadMembers<RequiredOperations> {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly summary: string;
  /** The requests of Maelstrom's protocol that its clients send. */
  readonly requests: readonly string[];
  /** Operations during the fault phase: infinite and without delays. The run applies the time limit and the rate. */
  generator(options: WorkloadOptions): Generator;
  /**
   * A finite sequence of operations to run after all faults are healed, or null. The run backs off after failures.
   * @param history the operations so far, which show the keys to read.
   */
  finalGenerator(options: WorkloadOptions, history?: History): Generator | null;
  /** The liveness check: operations, at least one of each type, that must succeed while a majority is healthy. Required. */
  readonly requiredOperations?: RequiredOperations;
  /**
   * Returns a read-only replacement for an operation. Clients only read for a short time after faults, because new
   * writes would hide lost or stale values. Omit it if writes hide nothing, or if there is no read-only operation.
   */
  readonly lookInstead?: (op: OpTemplate) => OpTemplate;
  /** A message sent to each node after every start, before any client request. Default: none. */
  introduction?(options: Pick<WorkloadOptions, "nodes" | "topology">): Body;
  /** For the audit: the operation that stores a number for good, as a key's last value or in a set. Default: none. */
  readonly writesOnce?: "write" | "add";
  /**
   * Whether a hunt may run other workloads on the same cluster. `any`: all keys are in its operations, so it can run
   * several times on shifted keys. `own`: it touches only its own keys, which cannot be shifted. Default: it runs alone.
   */
  readonly keys?: "any" | "own" | undefined;
  /** Whether its clients hold a session or a lease between operations. A hunt then runs it under all faults. Default: false. */
  readonly keepsSessions?: boolean;
  /** The final operations end when none has succeeded for this long. Default: 10 seconds. */
  readonly finalTimeoutMs?: number;
  /** Whether each client reads all data at the end, although the keys are `own`. A few readers are then enough. */
  readonly hasEqualReaders?: boolean;
  /** Operation types that the next fault waits for, at the start of a run and after maintenance. Default: none. */
  readonly awaitedOperations?: readonly string[];
  /** Operation types that have no timeout, because their client limits its own waiting. Default: none. */
  readonly waitingOperations?: readonly string[];
  /** Where the effects of tasks show: at a mock, whose calls `idOf` assigns to tasks, or in a client method's list. */
  readonly effects?: {
    readonly source: string;
    readonly idOf?: ((request: MockRequest) => unknown) | undefined;
  };
  /** The default rate of a system whose first workload this is, in requests per second. Default: that of all runs. */
  readonly rate?: number;
  /** Set by `testTemplate`: programs run in place of clients. Such a workload cannot be combined with another. */
  readonly template?: {
    readonly folder: string;
    readonly timeoutMs: number | undefined;
    env(endpoints: object): Readonly<Record<string, string>>;
  };
  /** Opens a client whose home node is `node`. */
  openClient(session: Session, node: NodeId, options: WorkloadOptions): Client;
  /**
   * The checkers to run in addition to those of every run.
   * @param claimed the models that the system claims in this configuration. Null: use the workload's default.
   * @param settings see {@link WorkloadOptions.settings}.
   */
  checkers(claimed: readonly ClaimedModel[] | null, settings: Plan["settings"]): readonly Checker[];
  /** Operation types that touch data on all nodes, and so may all fail while a node is down. Default: none. */
  readonly wantsAllNodes?: readonly string[];
  /** Informational checkers for a single run. They never make it invalid. Default: none. */
  remarks?(claimed: readonly ClaimedModel[] | null): readonly Checker[];
}

/** A workload whose type names the client methods that it calls, so that the compiler can check a system's client. */
export type WorkloadCalling<Method extends string, Effects extends string = never> = Workload & {
  /** Never set. */
  readonly clientMethod?: string extends Method ? never : Method;
  /** Never set. */
  readonly effectsAt?: string extends Effects ? never : Effects;
};
