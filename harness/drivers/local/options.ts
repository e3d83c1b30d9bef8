import path from "node:path";
import { newOutputFolder, sdkVariables } from "../../cluster/common/sdk-output.ts";
import type { MessageObserver } from "../../cluster/message-observer.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Body } from "../../node/message.ts";
import { NODE_SETTINGS_VARIABLE, type NodeSettings } from "../../node/node-settings.ts";
import { stderrFileOf } from "../common/node-notes.ts";
import type { CommonSettings, RealClusterOptions } from "../common/real-cluster.ts";
import type { Command, ProcessSpec } from "./launch.ts";
import type { OpenPort } from "./open-ports.ts";
import type { ListeningPorts } from "./own-networks.ts";
import { RUN_VARIABLE } from "./reaper.ts";

export interface LocalClusterOptions extends RealClusterOptions {
  /** The program that every node runs. */
  readonly command: Command;
  /**
   * Whether the program is third-party. It then receives only Maelstrom protocol messages, and none until it has
   * responded to `init`. Default: false, for Faultline's own host, which supports additional requests.
   */
  readonly isForeign?: boolean;
  /** The number of loopback ports that the cluster reserves from its start until it has stopped. Default: 0. */
  readonly portCount?: number;
  /** Environment variables for the nodes, in addition to those of this process. It receives the reserved ports. */
  readonly nodeEnv?: (ports: readonly number[]) => Readonly<Record<string, string>>;
  /** Receives the ports on which nodes listen beyond loopback, after the start and before the stop. Default: none. */
  readonly onOpenPorts?: (ports: readonly OpenPort[]) => void;
  /** Gives each node its own network namespace. For nodes that connect to each other directly. */
  readonly ownNetworks?: ListeningPorts;
  /** Whether nodes run a third-party server, whose version `isUpgraded` in their settings selects. Default: false. */
  readonly isServer?: boolean;
  /** Whether each start gets a file for assertions. The wrapper of a server provides its own. Default: false. */
  readonly hasSdkOutput?: boolean;
  /** Calls `start` for each node, in the order that the nodes need. Default: all nodes start at once. */
  readonly startAll?: (start: (node: NodeId) => Promise<void>) => Promise<void>;
  /** Default: 10 seconds, as in Maelstrom. */
  readonly initTimeoutMs?: number;
  /** A setup message that each node receives after every start, once it is ready. Default: none. */
  readonly introduction?: Body | undefined;
  /** Observes all messages between nodes, services and clients. Default: none. */
  readonly observer?: MessageObserver | undefined;
}

/** The command and environment for one incarnation of a node, including its active faults. */
export function processSpec(
  options: LocalClusterOptions,
  runId: string,
  ports: readonly number[],
  node: NodeId,
  common: CommonSettings,
): ProcessSpec {
  const { command, nodeEnv } = options;
  const dataFolder = dataFolderOf(options, node);
  const settings: NodeSettings = { ...common, dataFolder, durableMarks: true, tcp: null };
  const env = {
    ...nodeEnv?.(ports),
    ...(options.hasSdkOutput && sdkVariables(newOutputFolder(path.dirname(dataFolder), "start"))),
    [RUN_VARIABLE]: runId,
    [NODE_SETTINGS_VARIABLE]: JSON.stringify(settings),
  };
  return { node, command, env, dataFolder, stderrFile: stderrFileOf(options, node) };
}

/** Where a node of a built-in system keeps its disk. */
export function dataFolderOf({ dataRoot }: LocalClusterOptions, node: NodeId): string {
  return path.resolve(dataRoot, node, "data");
}
