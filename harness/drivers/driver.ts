import type { Capabilities, Cluster } from "../cluster/cluster.ts";
import type { Mocks } from "../cluster/server/mocks.ts";
import type { LogFeed } from "../core/history/log-lines.ts";
import type { Op } from "../core/history/op.ts";
import type { Inspection, Trace } from "../core/history/trace.ts";
import type { Clock } from "../core/time/clock.ts";
import type { Case } from "../run/case.ts";
import type { RunFolder } from "../run/folder/run-folder.ts";
import type { RunOptions } from "../run/runner/run-options.ts";
import type { Watch } from "../run/runner/watch.ts";
import type { MessageObserver } from "./local/message-observer.ts";
import type { RoleVersions } from "./server-version.ts";

/** A driver that is ready to create clusters on this machine. */
export interface Driver {
  /** The faults that the driver can inject on this machine. */
  readonly capabilities: Capabilities;
  /** The versions of real servers. Once a cluster has started, these are the versions that its nodes state. */
  readonly versions?: () => RoleVersions;
  /**
   * Sets up a cluster for one run.
   * @param messageObserver observes messages. Only the local driver routes messages through this process.
   */
  stage(testCase: Case, folder: RunFolder, messageObserver?: MessageObserver): ClusterSetup;
}

type RunConnections = Pick<RunOptions, "interrupt" | "log" | "memoryShort" | "onPhase" | "sink">;

/** A cluster that has not been started yet, and its clock. */
export interface ClusterSetup {
  readonly clock: Clock;
  readonly cluster: Cluster;
  /** Undefined if the nodes write their logs to the run folder. */
  readonly logs?: LogFeed;
  /** Undefined if the driver cannot inspect the nodes' internal state. */
  readonly watch?: Watch;
  /** Calls the system's `recover` hooks if it needs them. @returns why it did, or null. */
  readonly recover?: (hasServed: boolean) => Promise<string | null>;
  /** Runs a role that runs once. Default: its command runs on this machine. */
  readonly runOnce?: (role: string) => Promise<void>;
  /** Whether a role starts from data on which its `setup` hook has already run. */
  readonly isSetUp?: (role: string) => boolean;
  /** Undefined unless the nodes are servers. */
  readonly mocks?: Mocks;
  /** Adapts the run's connections to the real world, if the run has its own timers and I/O. */
  readonly bridge?: (real: RunConnections) => RunConnections;
  /** Starts to record the traffic of simulated Node.js programs. Call it before `play`. */
  readonly recordMessages?: (inspection?: Inspection) => { onOp(op: Op): void; trace(): Trace };
  /** Runs `work`, advancing the clock until it completes. @throws whatever `work` throws. */
  play<T>(work: () => Promise<T>): Promise<T>;
}
