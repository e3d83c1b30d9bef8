import type Dockerode from "dockerode";
import { HarnessError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { AgentClient } from "../network/agent/agent-client.ts";
import { openTunnelPort } from "../network/agent/tunnel.ts";
import { CONNECTION_SYSCTLS } from "../network/long-lived-connections.ts";
import { startAgent } from "./agent-container.ts";
import type { Daemon } from "./daemon.ts";
import { dockerRequest } from "./docker-request.ts";
import type { Labels } from "./labels.ts";
import type { PrivateNetwork } from "./network.ts";

const LOOPBACK = "127.0.0.1";
const RTO_SYSCTL_SINCE = [6, 15] as const;

export interface PodSpec {
  readonly daemon: Daemon;
  readonly node: NodeId;
  /** The name of the network container. */
  readonly name: string;
  readonly image: string;
  readonly labels: Labels;
  readonly network: PrivateNetwork;
  readonly networkName: string;
  /** The port inside the pod on which the node listens for clients. Null for a worker. */
  readonly clientPort: number | null;
}

/**
 * The permanent part of a node: a container that owns its network namespace and address, and runs the agent that sets
 * the firewall rules. The node's container joins this namespace, so the rules survive restarts of the node.
 */
export interface Pod {
  readonly containerId: string;
  /** The address in the private network. */
  readonly address: string;
  readonly agent: AgentClient;
  /** Where the controller reaches the node's client port. The port is 0 if the node has none. */
  readonly client: { readonly host: string; readonly port: number };
}

/** @throws HarnessError if Docker fails to start the container. */
export async function startPod(spec: PodSpec): Promise<Pod> {
  const { daemon, node, name, image, labels, network, networkName } = spec;
  const tunneledPort = network.route === "tunnel" ? spec.clientPort : null;
  const published = spec.clientPort === null || tunneledPort !== null ? [] : [portKeyOf(spec)];
  const address = network.addresses.get(node) ?? "";
  const { agent, container } = await startAgent(daemon.docker, name, node, {
    Image: image,
    Hostname: node,
    Labels: labels,
    ExposedPorts: Object.fromEntries(published.map((port) => [port, {}])),
    HostConfig: {
      NetworkMode: networkName,
      // Servers under test have no passwords, and published ports bypass most firewalls.
      PortBindings: Object.fromEntries(
        published.map((port) => [port, [{ HostIp: LOOPBACK, HostPort: "" }]]),
      ),
      Sysctls: knowsRtoSysctl(daemon.kernel) ? CONNECTION_SYSCTLS : {},
    },
    NetworkingConfig: {
      EndpointsConfig: { [networkName]: { IPAMConfig: { IPv4Address: address } } },
    },
  });
  const client =
    tunneledPort === null
      ? { host: LOOPBACK, port: await publishedPort(container, spec) }
      : await tunnelTo(agent, address, tunneledPort);
  return { containerId: container.id, address, agent, client };
}

async function tunnelTo(agent: AgentClient, address: string, port: number): Promise<Pod["client"]> {
  const local = await openTunnelPort((socket) => agent.forward(socket, address, port));
  void agent.ended.then(local.close);
  return local;
}

async function publishedPort(container: Dockerode.Container, spec: PodSpec): Promise<number> {
  const { clientPort, name } = spec;
  if (clientPort === null) return 0;
  const { NetworkSettings: settings } = await dockerRequest(`inspect ${name}`, container.inspect());
  const port = settings.Ports[portKeyOf(spec)]?.[0]?.HostPort;
  if (port) return Number(port);
  throw new HarnessError(`The Docker daemon did not publish the client port of ${name}.`, {
    hint: "Run `faultline doctor` to check Docker.",
  });
}

function portKeyOf({ clientPort }: PodSpec): string {
  return `${clientPort}/tcp`;
}

function knowsRtoSysctl(kernel: string): boolean {
  const [major = 0, minor = 0] = kernel.split(".").map((part) => Number.parseInt(part, 10));
  const [sinceMajor, sinceMinor] = RTO_SYSCTL_SINCE;
  return major > sinceMajor || (major === sinceMajor && minor >= sinceMinor);
}
