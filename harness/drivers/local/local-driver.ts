import type { Capabilities } from "../../cluster/cluster.ts";
import type { Driver } from "../../cluster/driver.ts";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { assert, assertNever } from "../../core/assert.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { WITHOUT_CERTIFICATES } from "../../node/without-certificates.ts";
import type { System } from "../../system/system.ts";
import { clusterOptionsOf } from "../cluster-options.ts";
import { whyNoClockSkew } from "../common/vdso/probe-clocks.ts";
import { createLocalCluster } from "./local-cluster.ts";
import { BINARY_FAULTS, PROGRAM_FAULTS, SERVER_FAULTS } from "./local-faults.ts";
import {
  type LocalServer,
  localServer,
  type NodeStart,
  serverNodes,
  tidyUpNodes,
} from "./local-server.ts";
import { warnOfOpenPorts } from "./open-ports-warning.ts";
import { serveDefinition } from "./server/definition-socket.ts";

/** Opens the driver that runs nodes as child processes. */
export async function openLocalDriver(
  system: System,
  settings: Plan["settings"],
  printStatus: (message: string) => void,
): Promise<Driver> {
  const { kind } = system.nodes;
  assert(
    kind !== "absent",
    "assertStartable must have checked that this driver can start the system",
  );
  const { capabilities, howNodesStart, definition } = await preparationOf(system, settings);
  return {
    capabilities,
    stage({ plan, workload }, folder, observer) {
      const options = clusterOptionsOf(plan, folder);
      const { clock, nodes } = options;
      const served = definition && serveDefinition(definition.server, definition.hasOwnNetworks);
      const cluster = createLocalCluster({
        ...options,
        observer,
        capabilities,
        ...howNodesStart(plan, served?.path ?? null),
        introduction: workload.introduction?.(plan),
        // Built-in programs have no sockets here.
        ...(kind !== "program" && { onOpenPorts: (ports) => warnOfOpenPorts(system.name, ports) }),
      });
      const tidyUp = (): void => {
        served?.close();
        if (system.nodes.kind === "server")
          tidyUpNodes(system.nodes, nodes, folder.nodesPath, printStatus);
      };
      return { clock, cluster, play: (work) => work().finally(tidyUp) };
    },
  };
}

interface Preparation {
  readonly capabilities: Capabilities;
  readonly howNodesStart: (plan: Plan, socket: string | null) => NodeStart;
  /** A server definition that exists only in this process, which the node processes request over a socket. */
  readonly definition?: LocalServer;
}

async function preparationOf(system: System, settings: Plan["settings"]): Promise<Preparation> {
  const { nodes } = system;
  switch (nodes.kind) {
    case "program": {
      const command = { file: process.execPath, args: [compiledEntry(nodes.entry)] };
      return {
        capabilities: capabilitiesOf(PROGRAM_FAULTS),
        howNodesStart: () => ({ command, nodeEnv: () => WITHOUT_CERTIFICATES }),
      };
    }
    case "binary": {
      // As in Maelstrom, programs run in the current directory, because their arguments may be relative paths.
      const command = { file: nodes.path, args: nodes.args, folder: process.cwd() };
      return {
        capabilities: capabilitiesOf(BINARY_FAULTS),
        howNodesStart: ({ initTimeoutMs }) => ({
          hasSdkOutput: true,
          command,
          isForeign: true,
          ...(initTimeoutMs === undefined ? {} : { initTimeoutMs }),
        }),
      };
    }
    case "server": {
      const local = await localServer(system, nodes, settings);
      return {
        capabilities: capabilitiesOf(SERVER_FAULTS, {
          ...local.network,
          clock: await whyNoClockSkew(),
        }),
        howNodesStart: (plan, socket) => serverNodes(local, plan, socket),
        ...(local.isServed && { definition: local }),
      };
    }
    case "absent":
      throw new Error("there is nothing to start");
    default:
      return assertNever(nodes);
  }
}
