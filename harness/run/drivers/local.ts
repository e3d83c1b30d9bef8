import type { Capabilities } from "../../cluster/cluster.ts";
import { whyNoClockSkew } from "../../cluster/common/vdso/probe-clocks.ts";
import { localCapabilities, localServerCapabilities } from "../../cluster/local/capabilities.ts";
import { createLocalCluster } from "../../cluster/local/local-cluster.ts";
import type { LocalClusterOptions } from "../../cluster/local/options.ts";
import { serveDefinition } from "../../cluster/server/definition-socket.ts";
import { assert, assertNever } from "../../core/assert.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { deriveSeed } from "../../core/random.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { WITHOUT_CERTIFICATES } from "../../node/without-certificates.ts";
import type { System } from "../../system/system.ts";
import type { Driver } from "./driver.ts";
import { type LocalServer, localServer, serverNodes, tidyUpNodes } from "./local-server.ts";

/** Opens the driver that runs nodes as child processes. */
export async function openLocalDriver(
  system: System,
  nodeCount: number,
  settings: Plan["settings"],
  printStatus: (message: string) => void,
): Promise<Driver> {
  const { kind } = system.nodes;
  assert(
    kind !== "absent",
    "assertStartable must have checked that this driver can start the system",
  );
  const { capabilities, howNodesStart, definition } = await preparationOf(
    system,
    nodeCount,
    settings,
  );
  return {
    capabilities,
    stage({ plan, workload }, folder, observer) {
      const clock = createRealClock();
      const served = definition && serveDefinition(definition.server, definition.ports === null);
      const { nodes, latency, lossPpm, duplicatePpm, reorderPpm, bugs, settings } = plan;
      const cluster = createLocalCluster({
        nodes,
        clock,
        observer,
        ...howNodesStart(plan, served?.path ?? null),
        introduction: workload.introduction?.(plan),
        dataRoot: folder.nodesPath,
        program: { bugs, settings },
        seed: deriveSeed(plan.seed, "cluster"),
        linkConditions: { latency, lossPpm, duplicatePpm, reorderPpm },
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

type Start = Pick<
  LocalClusterOptions,
  "command" | "isServer" | "isForeign" | "nodeEnv" | "initTimeoutMs" | "ownNetworks" | "startAll"
>;

interface Preparation {
  readonly capabilities: Capabilities;
  readonly howNodesStart: (plan: Plan, socket: string | null) => Start;
  /** A server definition that exists only in this process, which the node processes request over a socket. */
  readonly definition?: LocalServer;
}

async function preparationOf(
  system: System,
  nodeCount: number,
  settings: Plan["settings"],
): Promise<Preparation> {
  const { nodes } = system;
  switch (nodes.kind) {
    case "program": {
      const command = { file: process.execPath, args: [compiledEntry(nodes.entry)] };
      return {
        capabilities: localCapabilities("program"),
        howNodesStart: () => ({ command, nodeEnv: WITHOUT_CERTIFICATES }),
      };
    }
    case "binary": {
      // As in Maelstrom, programs run in the current directory, because their arguments may be relative paths.
      const command = { file: nodes.path, args: nodes.args, folder: process.cwd() };
      return {
        capabilities: localCapabilities("binary"),
        howNodesStart: ({ initTimeoutMs }) => ({
          command,
          isForeign: true,
          ...(initTimeoutMs === undefined ? {} : { initTimeoutMs }),
        }),
      };
    }
    case "server": {
      const local = await localServer(system, nodes, settings, nodeCount);
      return {
        capabilities: localServerCapabilities(local.network, await whyNoClockSkew()),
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
