import type { LogFeed } from "../core/history/log-lines.ts";
import type { Op } from "../core/history/op.ts";
import type { Inspection, Trace } from "../core/history/trace.ts";
import type { NodeId } from "../core/ids.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { TopologyName } from "../core/plans/topology.ts";
import type { Clock } from "../core/time/clock.ts";
import type { Body } from "../node/message.ts";
import type { Capabilities, Cluster } from "./cluster.ts";
import type { MessageObserver } from "./message-observer.ts";
import type { ProgramHost } from "./program-host.ts";
import type { Mocks } from "./server/mocks.ts";
import type { ProgramHost as ClientProgramHost } from "./server/program-host.ts";
import type { ServerCluster } from "./server/server.ts";

/** A driver that is ready to create clusters on this machine. */
export interface Driver {
  /** The faults that the driver can inject on this machine. */
  readonly capabilities: Capabilities;
  /** The versions of real servers. Once a cluster has started, these are the versions that its nodes state. */
  readonly versions?: () => RoleVersions;
  /** What a run of this plan would touch, as lines of text. Only for nodes that others use too. */
  describe?(plan: Plan): readonly string[];
  /**
   * Sets up a cluster for one run.
   * @param messageObserver observes messages. Only the local driver and simulated Maelstrom programs report them.
   */
  stage(run: StagedRun, folder: NodesFolder, messageObserver?: MessageObserver): ClusterSetup;
}

/** What a driver needs to know about a run. */
export interface StagedRun {
  readonly plan: Plan;
  readonly workload: {
    introduction?(options: Pick<Plan, "nodes"> & { readonly topology?: TopologyName }): Body;
  };
}

/** Where the nodes keep their data and logs. */
export type NodesFolder = { readonly nodesPath: string };

/** How a run reaches the world outside it. */
export interface RunConnections {
  /** Stops the workload and the faults. Active faults are healed. */
  readonly interrupt: AbortSignal;
  /** Ends the workload and the faults early. Unlike after `interrupt`, recovery and the final operations follow. */
  readonly memoryShort?: AbortSignal | undefined;
  /** Receives each history entry as it is recorded. */
  readonly sink: (op: Op) => void;
  readonly onPhase: (phase: RunPhase) => void;
  readonly log: (message: string) => void;
}

/** A cluster that has not been started yet, and its clock. */
export interface ClusterSetup {
  readonly clock: Clock;
  readonly cluster: Cluster;
  /** Undefined if the nodes write their logs to the run folder. */
  readonly logs?: LogFeed;
  /** Reports the assertion lines of simulated nodes. Real nodes write theirs to the run folder. */
  readonly onSdkOutput?: (listener: (node: string, text: string) => void) => void;
  /** Undefined if the driver cannot inspect the nodes' internal state. */
  readonly watch?: Watch;
  /** Calls the system's `recover` hooks if it needs them. @returns why it did, or null. */
  readonly recover?: (hasServed: boolean) => Promise<string | null>;
  /** Runs the test template in this folder. Undefined unless the nodes are servers. */
  readonly programsIn?: (folder: string) => ProgramHost | undefined;
  /** The nodes' current addresses, if the system has a hook or a test template. */
  readonly endpoints?: () => Promise<Pick<ServerCluster, "nodes" | "roles" | "settings">>;
  /** Runs a role that runs once. Default: its command runs on this machine. */
  readonly runOnce?: (role: string) => Promise<void>;
  /** Whether a role starts from data on which its `setup` hook has already run. */
  readonly isSetUp?: (role: string) => boolean;
  /** Undefined unless the nodes are servers. */
  readonly mocks?: Mocks;
  /** Runs the client programs. Default: they are processes of this machine. */
  readonly clientProgramHost?: ClientProgramHost;
  /** Set `onProblem` to learn that a client program does not work. Undefined if the system has none. */
  readonly clientPrograms?: { onProblem: (problem: string) => void } | undefined;
  /** Adapts the run's connections to the real world, if the run has its own timers and I/O. */
  readonly bridge?: (real: RunConnections) => RunConnections;
  /** Starts to record the traffic of simulated Node.js programs. Call it before `play`. */
  readonly recordMessages?: (inspection?: Inspection) => { onOp(op: Op): void; trace(): Trace };
  /** Runs `work`, advancing the clock until it completes. @throws whatever `work` throws. */
  play<T>(work: () => Promise<T>): Promise<T>;
}

/** A violation of an invariant on the system's internal state. */
export interface Breach {
  /** The invariant's name, such as `one-leader-a-term`. */
  readonly name: string;
  readonly message: string;
  /** The node whose event violated the invariant. */
  readonly node: NodeId;
}

/** Observes the internal events of a run, on drivers that can inspect nodes. */
export interface Watch {
  /** A hash of all events so far. */
  hash(): string;
  eventCount(): number;
  /** `listener` is called once, after the first event that violates an invariant. */
  onBreach(listener: (breach: Breach) => void): void;
}

/** Versions by role name. A system without roles uses its own name. */
export type RoleVersions = Readonly<Record<string, string | undefined>>;

export const RUN_PHASES = [
  "starting",
  "faults",
  "healing",
  "liveness",
  "final",
  "stopping",
] as const;
export type RunPhase = (typeof RUN_PHASES)[number];
