import type Dockerode from "dockerode";
import {
  afterProbes,
  type Grudge,
  PERFECT_LINKS,
  type Verification,
} from "../../../cluster/cluster.ts";
import { withDroppedTraffic } from "../../../cluster/common/dropped-traffic.ts";
import { SerialQueue } from "../../../cluster/common/serial-queue.ts";
import type { NodeId } from "../../../core/ids.ts";
import { openTunnelPort, type TunnelPort } from "../../network/agent/tunnel.ts";
import { isListening } from "../../network/link-probes.ts";
import { type Partitionable, partitionLinks } from "../../network/partition.ts";
import { Traffic } from "../../network/traffic.ts";
import { type SidecarAgent, type SidecarSpec, startSidecarAgent } from "./agents.ts";
import { networksOf, type ProjectContainer } from "./project-container.ts";

export interface ProjectNetworkOptions extends Omit<SidecarSpec, "node"> {
  readonly containers: ReadonlyMap<NodeId, ProjectContainer>;
  /** From {@link openRoutesOf}. */
  readonly openRoutes: readonly string[];
  /** The ports that a partition blocks. If empty, it blocks all traffic. */
  readonly blockedPorts: readonly number[];
  /** The port on which to probe a node, or 0. */
  readonly portOf: (node: NodeId) => number;
}

/** An agent in the network namespace of one start of a container. Each start has a new namespace, without rules. */
interface Attachment {
  readonly agent: SidecarAgent;
  readonly startedAt: string;
  readonly networks: ReadonlyMap<string, readonly string[]>;
}

/**
 * Describes the routes around a partition. Their traffic arrives from an address that belongs to no node, so no rule
 * matches it.
 * @param others the names of the project's running containers that are not nodes.
 */
export function openRoutesOf(
  nodes: readonly (readonly [NodeId, Dockerode.ContainerInspectInfo])[],
  others: readonly string[],
): readonly string[] {
  const published = nodes
    .filter(([, info]) =>
      Object.values(info.NetworkSettings.Ports ?? {}).some((it) => it?.length > 0),
    )
    .map(([node]) => node);
  const routes = [
    ...(published.length > 0 ? [`the published ports of ${published.join(", ")}`] : []),
    ...(others.length > 0 ? [`containers that are not nodes (${others.join(", ")})`] : []),
  ];
  return routes.map(
    (route) => `it cannot block traffic between nodes that goes through ${route}, if there is any`,
  );
}

/** Partitions the containers of a Compose project in all their networks. */
export class ProjectNetwork {
  readonly #options: ProjectNetworkOptions;
  readonly #attachments = new Map<NodeId, Attachment>();
  readonly #attaching = new Map<NodeId, SerialQueue>();
  readonly #tunnels = new Map<NodeId, Promise<TunnelPort>>();
  readonly #changes = new SerialQueue();
  #grudge: Grudge = new Map();
  #droppedPackets = 0;
  #isClosed = false;

  constructor(options: ProjectNetworkOptions) {
    this.#options = options;
    for (const node of options.containers.keys()) this.#attaching.set(node, new SerialQueue());
  }

  /** Starts the agents. The reaper finds the user's containers through them. */
  async open(): Promise<void> {
    const attaching = [...this.#options.containers.keys()].map((node) => this.#attach(node));
    await Promise.allSettled(attaching);
    await Promise.all(attaching);
  }

  partition(grudge: Grudge): Promise<Verification> {
    return this.#changes.take(async () => {
      const isFirst = grudge.size > 0 && this.#grudge.size === 0;
      this.#grudge = grudge;
      const verification = { ...(await this.#apply()), gaps: this.#options.openRoutes };
      const dropped = this.#droppedPackets;
      this.#droppedPackets = 0;
      return isFirst ? verification : withDroppedTraffic(verification, dropped);
    });
  }

  /** Extends the active partition to a container that has just started. Null if there is no partition. */
  onStarted(): Promise<Verification | null> {
    return this.#changes.take(async () => (this.#grudge.size > 0 ? this.#apply() : null));
  }

  /** Whether the node accepts connections on one of these ports. A published port accepts them even if it does not. */
  async isListening(node: NodeId, ports: readonly number[]): Promise<boolean> {
    const attachment = await this.#attach(node);
    if (attachment === null) return false;
    const [address] = [...attachment.networks.values()].flat();
    return address === undefined || isListening(attachment.agent, address, ports);
  }

  /** A local port that leads to the node's client port, also after a restart. Null if the node has no network of its own. */
  async tunnelTo(node: NodeId, clientPort: number): Promise<TunnelPort | null> {
    await this.#attach(node);
    if (this.#isClosed || this.#attachments.get(node)?.networks.size === 0) return null;
    const tunnel =
      this.#tunnels.get(node) ??
      openTunnelPort((socket) => {
        const attachment = this.#attachments.get(node);
        const [address] = [...(attachment?.networks.values() ?? [])].flat();
        if (attachment && address) attachment.agent.forward(socket, address, clientPort);
        else socket.destroy();
      });
    this.#tunnels.set(node, tunnel);
    return tunnel;
  }

  /** Removes all rules. The agents stay, so that the reaper can still find the containers. */
  async clear(): Promise<void> {
    if (this.#grudge.size > 0) await this.partition(new Map());
  }

  /** Removes the agents and their rules. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([...this.#tunnels.values()].map(async (it) => (await it).close()));
    await Promise.allSettled(
      [...this.#attaching].map(([node, queue]) =>
        queue.take(async () => this.#attachments.get(node)?.agent.remove()),
      ),
    );
  }

  async #apply(): Promise<Verification> {
    const attached = await this.#attachAll();
    const involved = [...this.#grudge].flatMap(([node, others]) => [node, ...others]);
    const shared = involved.find((node) => attached.get(node)?.networks.size === 0);
    if (shared !== undefined)
      return {
        holds: false,
        evidence: null,
        unsupported: `${shared} has no network of its own, because its service sets network_mode`,
      };
    const members = [...attached]
      .filter(([, { networks }]) => networks.size > 0)
      .map(([node, attachment]) => this.#memberOf(node, attachment, attached));
    const verification = await partitionLinks(
      members,
      this.#grudge,
      this.#options.blockedPorts,
    ).then(afterProbes);
    this.#droppedPackets += verification.evidence?.droppedPackets ?? 0;
    return verification;
  }

  #memberOf(
    id: NodeId,
    { agent, networks, startedAt }: Attachment,
    all: ReadonlyMap<NodeId, Attachment>,
  ): Partitionable {
    const { containers, blockedPorts, portOf } = this.#options;
    const peers = [...all].flatMap(([other, it]) =>
      other === id ? [] : [...it.networks.values()].flatMap(([ipv4]) => ipv4 ?? []),
    );
    const traffic = new Traffic({
      agent,
      blockedPorts,
      peers,
      peerPort: portOf(id),
      linkConditions: PERFECT_LINKS,
    });
    const isGone = async () =>
      (await containers.get(id)?.ifRunning())?.State.StartedAt !== startedAt;
    return { id, address: "", networks, agent, isGone, traffic, node: { state: "running" } };
  }

  /** The attachments of the containers that are running. */
  async #attachAll(): Promise<ReadonlyMap<NodeId, Attachment>> {
    const nodes = [...this.#options.containers.keys()];
    const all = await Promise.all(
      nodes.map(async (node) => [node, await this.#attach(node)] as const),
    );
    return new Map(all.flatMap(([node, it]) => (it ? [[node, it] as const] : [])));
  }

  /** Replaces the agent if the container has started again. Resolves to null if the container is not running. */
  async #attach(node: NodeId): Promise<Attachment | null> {
    const container = this.#options.containers.get(node);
    const attach = async (): Promise<Attachment | null> => {
      const info = await container?.ifRunning();
      const old = this.#attachments.get(node);
      if (!container || !info || this.#isClosed) return this.#collect(old);
      const startedAt = info.State.StartedAt;
      if (old?.startedAt === startedAt) return old;
      const networks = networksOf(info);
      const spec = { ...this.#options, node, joinsNetwork: networks.size > 0 };
      const agent = await startSidecarAgent(container.id, spec).catch(async (thrown: unknown) => {
        if ((await container.ifRunning())?.State.StartedAt === startedAt) throw thrown;
        return null;
      });
      if (agent === null) return null;
      const attachment = { agent, startedAt, networks };
      this.#attachments.set(node, attachment);
      await this.#collect(old);
      void old?.agent.remove();
      return attachment;
    };
    return (await this.#attaching.get(node)?.take(attach)) ?? null;
  }

  /** Counts the packets that a partition dropped before the container exited. */
  async #collect(old: Attachment | undefined): Promise<null> {
    if (old === undefined || old.networks.size === 0) return null;
    const idle = new Traffic({
      agent: old.agent,
      blockedPorts: [],
      peers: [],
      peerPort: 0,
      linkConditions: PERFECT_LINKS,
    });
    await idle.change({}).catch(() => {});
    this.#droppedPackets += idle.takeDroppedPackets();
    return null;
  }
}
