import {
  afterProbes,
  type Grudge,
  type LinkConditions,
  type ProcessState,
  type Verification,
} from "../../cluster/cluster.ts";
import { withDroppedTraffic } from "../../cluster/common/dropped-traffic.ts";
import { SerialQueue } from "../../cluster/common/serial-queue.ts";
import type { InjectionOf } from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import { within } from "../common/within.ts";
import type { AgentClient } from "../network/agent/agent-client.ts";
import { type Partitionable, partitionLinks } from "../network/partition.ts";
import { Traffic } from "../network/traffic.ts";
import { TRAFFIC_FAULTS } from "../network/traffic-faults.ts";
import type { PodAgent as Agent } from "./agent/pod-agent.ts";
import { ECHO_PORT } from "./agent/protocol.ts";
import { probeServices, type Service } from "./workloads/services.ts";

export type TrafficFault = InjectionOf<"bandwidth" | "packet" | "reset">;
type Kind = TrafficFault["kind"];

export interface PodNetworkOptions {
  readonly nodes: readonly NodeId[];
  /** The ports that a partition blocks. If empty, it blocks all traffic. */
  readonly blockedPorts: readonly number[];
  readonly linkConditions: LinkConditions;
  /** The Services that lead to existing pods. Absent for pods that Faultline creates, which have none. */
  readonly services?: readonly Service[];
  /** The port on which to probe a node, or 0. */
  readonly portOf: (node: NodeId) => number;
  /** Links are probed only between nodes that are not down. */
  readonly stateOf: (node: NodeId) => ProcessState;
  readonly placeOf: (node: NodeId) => Place;
}

/** Where a node is now. */
export interface Place {
  /** The addresses of its pod, IPv4 first. Empty if it has no pod. */
  readonly addresses: readonly string[];
  /** The addresses of its earlier pods that are still shutting down. A partition covers them too. */
  readonly leaving?: readonly string[];
  readonly agent: Agent | null;
}

/** How long after a failed request an agent's exit may be noticed. */
const EXIT_DELAY_MS = 2_000;
const SERVICE_PROBE_MS = 500;
/** Before the first fault, when a slow response costs no time under a partition. */
const FIRST_SERVICE_PROBE_MS = 3_000;

/** The network faults of a run. They belong to nodes, so they can be applied again when a node gets a new pod. */
export class PodNetwork {
  readonly #options: PodNetworkOptions;
  readonly #traffic = new WeakMap<AgentClient, Traffic>();
  readonly #nodeFaults = new Map<NodeId, Map<Kind, TrafficFault>>();
  readonly #changes = new SerialQueue();
  #grudge: Grudge = new Map();
  #droppedPackets = 0;
  /** The Services through which probes work. */
  #probed: readonly Service[] = [];
  /** The verifications after pod replacements during the current partition. */
  #reapplied: Verification[] = [];

  constructor(options: PodNetworkOptions) {
    this.#options = options;
  }

  /** Call this before the first fault. Resolves to the names of the Services through which partitions are verified. */
  async tryServices(): Promise<readonly string[]> {
    const { services = [] } = this.#options;
    // A kernel without NAT cannot redirect the probes.
    const probed = await this.#probeServices(services, FIRST_SERVICE_PROBE_MS).catch(() => null);
    this.#probed = services.filter(({ name }) => probed?.answered.includes(name));
    return this.#probed.map(({ name }) => name);
  }

  /** The result also covers the previous partition: it does not hold if that failed on a new pod. */
  partition(grudge: Grudge): Promise<Verification> {
    return this.#changes.take(async () => {
      const isFirst = grudge.size > 0 && this.#grudge.size === 0;
      this.#grudge = grudge;
      const own = await this.#partition();
      const [dropped, reapplied] = [this.#droppedPackets, this.#reapplied];
      [this.#droppedPackets, this.#reapplied] = [0, []];
      const verification = reapplied.length === 0 ? own : withReapplied(own, reapplied);
      return isFirst ? verification : withDroppedTraffic(verification, dropped);
    });
  }

  async inject(node: NodeId, nodeFault: TrafficFault): Promise<Verification> {
    const active = this.#nodeFaults.get(node) ?? new Map();
    this.#nodeFaults.set(node, active.set(nodeFault.kind, nodeFault));
    const unsupported = `the pod of ${node} is being replaced`;
    const verification = await this.#applyNodeFault(node, injecting(nodeFault));
    return verification ?? { holds: false, evidence: { state: "down" }, unsupported };
  }

  async heal(node: NodeId, kind: Kind): Promise<Verification> {
    this.#nodeFaults.get(node)?.delete(kind);
    const verification = await this.#applyNodeFault(node, (traffic) =>
      TRAFFIC_FAULTS[kind].heal({ traffic }),
    );
    return verification ?? { holds: true, evidence: { state: "down" } };
  }

  /**
   * Call this when a node has a new address or agent. Writes the rules of all pods again and verifies them.
   * @throws HarnessError if an agent fails.
   */
  reapply(node: NodeId): Promise<Verification> {
    return this.#changes.take(async () => {
      const links = await this.#partition();
      const verifications = [links];
      const evidence: Record<string, Json> = { node, links: links.evidence };
      for (const [kind, nodeFault] of this.#nodeFaults.get(node) ?? []) {
        const verification = await this.#applyNodeFault(node, injecting(nodeFault));
        if (verification) verifications.push(verification);
        evidence[kind] = verification?.evidence ?? null;
      }
      const result = { holds: verifications.every(({ holds }) => holds), evidence };
      if (this.#grudge.size > 0 && this.#agentOf(node)) this.#reapplied.push(result);
      return result;
    });
  }

  /** Call this before deleting a node's pod, which takes its count of dropped packets with it. */
  async collect(node: NodeId): Promise<void> {
    const agent = this.#agentOf(node);
    if (agent === null) return;
    const traffic = this.#trafficOf(node, agent);
    await traffic.change({}).catch(() => {});
    this.#droppedPackets += traffic.takeDroppedPackets();
  }

  async #partition(): Promise<Verification> {
    const { blockedPorts, nodes } = this.#options;
    for (;;) {
      const agents = nodes.flatMap((node) => this.#agentOf(node) ?? []);
      const members = nodes.map((node) => this.#memberOf(node));
      const verified = partitionLinks(members, this.#grudge, blockedPorts).then(afterProbes);
      const result = await unlessLost(agents, verified);
      if (result === null) continue;
      const { droppedTraffic: _, ...evidence } = result.evidence ?? {};
      this.#droppedPackets += evidence.droppedPackets ?? 0;
      const probed = this.#grudge.size > 0 ? this.#probed : [];
      const services = await unlessLost(agents, this.#probeServices(probed, SERVICE_PROBE_MS));
      if (services === null) continue;
      return {
        holds: result.holds && !services?.leaks.length,
        evidence: { ...evidence, ...(services && { services }) },
        ...(result.unsupported && { unsupported: result.unsupported }),
      };
    }
  }

  async #probeServices(services: readonly Service[], timeoutMs: number) {
    const nodes = this.#options.nodes.flatMap((id) => {
      const [agent, address] = [this.#agentOf(id), this.#options.placeOf(id).addresses[0]];
      return agent && address ? { id, address, agent } : [];
    });
    return services.length > 0
      ? probeServices(nodes, services, this.#grudge, timeoutMs)
      : undefined;
  }

  /** Null if the node has no agent, or loses it meanwhile. */
  async #applyNodeFault(
    node: NodeId,
    action: (traffic: Traffic) => Promise<Verification>,
  ): Promise<Verification | null> {
    const agent = this.#agentOf(node);
    if (agent === null) return null;
    return unlessLost([agent], action(this.#trafficOf(node, agent)));
  }

  /** A pod without an agent gets no rules and no probes, but the other pods already drop its packets. */
  #memberOf(id: NodeId): Partitionable {
    const { addresses, leaving = [] } = this.#options.placeOf(id);
    const own = this.#agentOf(id);
    const agent = own ?? absentAgent();
    return {
      id,
      address: "",
      // Probes use only the networks that two nodes share.
      networks: new Map([
        ["pods", addresses],
        [`leaving ${id}`, leaving],
      ]),
      agent,
      traffic: this.#trafficOf(id, agent),
      isGone: async () => this.#agentOf(id) !== own,
      node: { state: own ? this.#options.stateOf(id) : "down" },
    };
  }

  #agentOf(node: NodeId): Agent | null {
    const { agent } = this.#options.placeOf(node);
    return agent?.isAlive() ? agent : null;
  }

  #peersOf(node: NodeId): readonly string[] {
    const { nodes, placeOf } = this.#options;
    return nodes.flatMap((other) => (other === node ? [] : placeOf(other).addresses.slice(0, 1)));
  }

  #trafficOf(node: NodeId, agent: AgentClient): Traffic {
    const { blockedPorts, linkConditions, portOf, services } = this.#options;
    const peersOf = () => this.#peersOf(node);
    const traffic =
      this.#traffic.get(agent) ??
      new Traffic({
        agent,
        blockedPorts:
          blockedPorts.length > 0 && services ? [...blockedPorts, ECHO_PORT] : blockedPorts,
        linkConditions,
        services,
        peerPort: portOf(node),
        get peers() {
          return peersOf();
        },
      });
    this.#traffic.set(agent, traffic);
    return traffic;
  }
}

function injecting(fault: TrafficFault): (traffic: Traffic) => Promise<Verification> {
  const { bandwidth, packet, reset } = TRAFFIC_FAULTS;
  if (fault.kind === "packet") return (traffic) => packet.inject({ traffic }, fault);
  if (fault.kind === "bandwidth") return (traffic) => bandwidth.inject({ traffic }, fault);
  fault.kind satisfies "reset";
  return (traffic) => reset.inject({ traffic });
}

/** Resolves to null if `work` fails because one of the agents has ended, as when its pod is deleted. */
async function unlessLost<T>(agents: readonly Agent[], work: Promise<T>): Promise<T | null> {
  try {
    return await work;
  } catch (thrown) {
    await within(EXIT_DELAY_MS, Promise.race(agents.map(({ ended }) => ended)), () => {});
    if (agents.every((agent) => agent.isAlive())) throw thrown;
    return null;
  }
}

function withReapplied(own: Verification, reapplied: readonly Verification[]): Verification {
  return {
    ...own,
    holds: own.holds && reapplied.every(({ holds }) => holds),
    evidence: { ...own.evidence, reapplied: reapplied.map(({ evidence }) => evidence) },
  };
}

function absentAgent(): AgentClient {
  const absent = () => Promise.reject(new Error("the pod has no agent"));
  return {
    apply: async () => ({ ok: true, evidence: {}, tookMs: 0 }),
    probe: absent,
    connects: absent,
    flood: absent,
    counters: absent,
    capabilities: absent,
    forward: (socket) => socket.destroy(),
    close: () => {},
    ended: Promise.resolve(),
  };
}
