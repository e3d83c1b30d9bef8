import type { LinkConditions } from "../../cluster/cluster.ts";
import { sdkVariables } from "../../cluster/common/sdk-output.ts";
import { addressOf, type PlacedEndpoint, reachedAt } from "../../cluster/server/endpoint.ts";
import type { Mock } from "../../cluster/server/mock.ts";
import {
  installationOf,
  launchOf,
  portsOf,
  roleNameOf,
  roleOf,
} from "../../cluster/server/roles.ts";
import type { Role, Server } from "../../cluster/server/server.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { DEFAULT_POLICY, type StepperPolicy } from "../../core/plans/stepper-policy.ts";
import { deriveSeed, random, type Seed } from "../../core/random.ts";
import type { RunCode } from "../code/code.ts";
import type { ServiceObserver } from "../engine/incarnation.ts";
import { SimClock } from "../engine/sim-clock.ts";
import type { World } from "../engine/world.ts";
import { DATA_FOLDER, ServiceNode, type ServiceNodeOptions } from "../nodejs/service-node.ts";
import { CLIENT, outside, SimProcess, type Simulation } from "../nodejs/sim-process.ts";
import type { Engine, EngineOptions, SimulatedServer } from "../servers/server.ts";
import {
  type SteppedLaunch,
  SteppedNode,
  type SteppedNodeOptions,
} from "../stepper/stepped-node.ts";
import { projectOf } from "../stepper/stepped-roles.ts";
import type { Tcp } from "../tcp/tcp.ts";

/** How the simulator runs a role that is a third-party server. */
export interface RoleEngine {
  readonly engine: Engine;
  readonly options: EngineOptions;
}

/** What is left of the roles that ran once, outside the simulator. */
export type RealSetup = {
  /** The output of each of those roles. */
  readonly outputs: Readonly<Record<string, string>>;
  /** The folder with the resulting data of each server role. */
  readonly data: Readonly<Record<string, string>>;
};

export interface ServiceClusterOptions {
  readonly world: World;
  readonly server: Server;
  readonly nodes: readonly NodeId[];
  readonly settings: Readonly<Record<string, string>>;
  /** The enabled planted bugs. Default: none. */
  readonly bugs?: readonly string[];
  /** Default: all roles are Node.js programs. */
  readonly engines?: ReadonlyMap<Role, RoleEngine>;
  /** The roles whose programs run under a stepper. Default: none. */
  readonly stepped?: ReadonlySet<Role>;
  readonly policy?: StepperPolicy | undefined;
  readonly code?: RunCode | undefined;
  /** Whether clients connect through a proxy, which faults between clients and nodes need. */
  readonly hasClientProxy?: boolean;
  /** Whether a fault may corrupt the files of stepped nodes. */
  readonly hasCorruption?: boolean;
  /** The working directory of the nodes. */
  readonly folder: string;
  readonly seed: Seed;
  readonly linkConditions: LinkConditions;
  readonly holdsPackets?: boolean | undefined;
  readonly firstStartCrashes?: Plan["firstStartCrashes"] | undefined;
  readonly keepsFailedSyncs?: boolean | undefined;
  /** As in the plan. Default: 0. */
  readonly diskLatencyMs?: number | undefined;
  readonly refusesAddons?: boolean;
  readonly observer: ServiceObserver;
}

export type ServerNode = ServiceNode | SteppedNode;

/** How a node is tied to its cluster. */
export interface NodeHooks
  extends Pick<ServiceNodeOptions, "io" | "onEnd" | "onRefusal" | "simulation"> {
  readonly tcp: Tcp;
  readonly realSetup: () => RealSetup | null | undefined;
  readonly reportDeparture: (message: string) => void;
  readonly onDiskCall: NonNullable<SteppedNodeOptions["onDiskCall"]>;
}

/** The machine of a node, and the address at which clients reach it. */
export function nodeOf(
  options: ServiceClusterOptions,
  name: NodeId,
  { realSetup, reportDeparture, tcp, ...hooks }: NodeHooks,
): { readonly node: ServerNode; readonly endpoint: PlacedEndpoint } {
  const { bugs = [], engines, nodes, server, settings, stepped } = options;
  const { code, diskLatencyMs, folder, observer, policy = DEFAULT_POLICY, seed } = options;
  // Many binaries listen only on an IP address, which is also what a definition gets in containers.
  const hostOf = (node: NodeId) => (stepped?.size ? tcp.ipOf(node) : node);
  const addressAt = (node: NodeId) => addressOf(node, hostOf(node), portsOf(server, node));
  const reached = (node: NodeId) => reachedAt(addressAt(node), hostOf(node), addressAt(node).port);
  const endpoint = { ...reached(name), nodes: nodes.map(reached), settings };
  const placed = {
    ...addressAt(name),
    nodes: nodes.map(addressAt),
    settings,
    bugs,
    dataFolder: DATA_FOLDER,
  };
  const role = roleOf(server, name);
  if (stepped?.has(role)) {
    const { dataFolder = DATA_FOLDER, diskMegabytes, logs = [] } = role;
    const launch = (): SteppedLaunch => {
      const { command, env, files } = launchOf(server, { ...placed, dataFolder });
      const installation = installationOf(role, settings);
      return { command: command ?? [], env, files, installation, project: projectOf(server, role) };
    };
    const own = { name, seed, policy, observer, tcp, dataFolder, diskMegabytes, logs, launch };
    const threading = random(seed, "threading").pick(policy.threadings);
    return {
      node: new SteppedNode({ ...hooks, ...own, code, threading, reportDeparture }),
      endpoint,
    };
  }
  const { mock } = role;
  const used = engines?.get(role);
  const openEngine: ServiceNodeOptions["openServer"] =
    used &&
    (async (machine) => {
      const initialData =
        realSetup()?.data[roleNameOf(server, name) ?? ""] ?? used.options.initialData;
      const { command, files } = launchOf(server, placed);
      const runner = await used.engine.load();
      return runner.open(
        { ...used.options, command, files, initialData },
        { machine, port: placed.port, reportDeparture },
      );
    });
  const node = new ServiceNode({
    ...hooks,
    name,
    seed,
    folder,
    diskLatencyMs,
    observer,
    openServer: mock ? async () => simulatedMock(mock, placed.port) : openEngine,
    launch: () => {
      const launch = outside(() => launchOf(server, placed));
      return {
        ...launch,
        env: { ...launch.env, ...sdkVariables("/dev") },
        command: launch.command ?? [],
      };
    },
  });
  return { node, endpoint };
}

/** The process of the clients, the probes and the hooks. */
export function clientProcessOf(
  { observer, seed, world }: ServiceClusterOptions,
  simulation: Simulation,
): SimProcess {
  const clock = new SimClock(world, 0);
  return new SimProcess({
    simulation,
    machine: {
      node: CLIENT,
      seed: deriveSeed(seed, CLIENT),
      dataFolder: DATA_FOLDER,
      observer,
      nowUs: () => world.nowUs,
      wallClockMs: () => clock.realtime(),
    },
    number: 1,
    env: process.env,
    cwd: process.cwd(),
    argv: process.argv,
    onEnd: () => {},
  });
}

/** A mock also listens on the ports of `http:` and `https:`, where calls to its real host name arrive. */
function simulatedMock({ createServer }: Mock, port: number): SimulatedServer {
  return {
    main() {
      for (const each of [port, 80, 443]) createServer?.().listen(each);
    },
    close: async () => {},
  };
}
