import { z } from "zod";
import type { Session } from "../../client/client.ts";
import { assert } from "../../core/assert.ts";
import { HarnessError } from "../../core/errors.ts";
import type { FaultName } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";
import { PERFECT_LINKS, type ProcessState, type Verification } from "../cluster.ts";
import { askRealtime } from "../common/node-requests.ts";
import type { Probed } from "../network/link-probes.ts";
import { Traffic } from "../network/traffic.ts";
import { TrafficNodeFaults } from "../network/traffic-faults.ts";
import { portsOf, startInOrder } from "../server/roles.ts";
import { addressOf } from "../server/server.ts";
import { createFaultyClock, type FaultyClock } from "./clock/faulty-clock.ts";
import { ServerClock } from "./clock/server-clock.ts";
import { DockerNode } from "./docker-node.ts";
import { NodeNodeFaults } from "./node-faults.ts";
import { NodeStarts } from "./node-starts.ts";
import { type DockerClusterOptions, PEER_PORT, type ServerInImage } from "./options.ts";
import type { Pod } from "./pod.ts";
import type { RunResources } from "./run-resources.ts";
import { dataFolderOf, roleInImage } from "./server-container.ts";
import { ServerLink } from "./server-link.ts";
import { ServerDisk } from "./syscalls/server-disk.ts";

/** A node together with its fault controls. */
export interface Member extends Probed {
  readonly node: DockerNode;
  readonly traffic: Traffic;
  readonly nodeFaults: NodeNodeFaults;
}

export interface MemberEvents {
  /** Whether to run the Byzantine implementation. Checked on every start of the node. */
  isByzantine(node: NodeId): boolean;
  onMessage(from: NodeId, message: Message): void;
  onBadOutput(node: NodeId, lineNumber: number, problem: string, line: string): void;
  onExited(node: NodeId, how: string, lastOutput: string, cause: FaultName | null): void;
  onLost(node: NodeId, how: string): void;
  onGone(node: NodeId): void;
}

/** The message with which a node reports an incident to the controller. */
export const incidentSchema = z.object({
  body: z.object({
    type: z.literal("faultline.incident"),
    kind: z.literal("unknown-destination"),
    destination: z.string(),
  }),
});

const INIT_TIMEOUT_MS = 60_000;

/** The nodes of a cluster. Empty until the run's resources have been created. */
export class Members {
  readonly #options: DockerClusterOptions;
  readonly #runId: string;
  readonly #control: Session;
  readonly #events: MemberEvents;
  readonly #starts: NodeStarts;
  #members: ReadonlyMap<NodeId, Member> = new Map();
  #isStopped = false;

  constructor(
    options: DockerClusterOptions,
    runId: string,
    control: Session,
    events: MemberEvents,
  ) {
    this.#options = options;
    this.#runId = runId;
    this.#control = control;
    this.#events = events;
    this.#starts = new NodeStarts(options, runId, (id) => events.isByzantine(id));
  }

  /** The ports that a partition blocks. Empty if it blocks all traffic. */
  get blockedPorts(): readonly number[] {
    return this.#options.partitionPorts ?? [];
  }

  #peerPortOf(id: NodeId): number {
    const { server } = this.#options;
    return server ? addressOf(id, "", portsOf(server, id)).peerPort : PEER_PORT;
  }

  list(): readonly Member[] {
    return [...this.#members.values()];
  }

  get(id: NodeId): Member {
    const member = this.#members.get(id);
    assert(member !== undefined, `'${id}' is not a node of this cluster, or was never started`);
    return member;
  }

  state(id: NodeId): ProcessState {
    return this.#members.get(id)?.node.state ?? "down";
  }

  accept(id: NodeId, line: string): boolean {
    return this.#members.get(id)?.node.accept(line) ?? false;
  }

  join(resources: RunResources): void {
    const create = (id: NodeId, pod: Pod) => [id, this.#create(id, pod, resources)] as const;
    this.#members = new Map([...resources.pods].map(([id, pod]) => create(id, pod)));
    if (this.#isStopped) this.stop();
    for (const { id, agent } of this.list()) void agent.ended.then(() => this.#onAgentLost(id));
  }

  /** Applies the run's baseline link conditions and starts all nodes in dependency order. @throws like `DockerNode.start`. */
  async start(): Promise<void> {
    const starts: Promise<void>[] = [];
    try {
      await startInOrder(this.#options.server ?? {}, this.#options.nodes, (id) => {
        const { node, traffic } = this.get(id);
        const start = traffic.change({}).then(() => node.start());
        starts.push(start);
        return start;
      });
    } catch (thrown) {
      // No container may be created after the cleanup has begun.
      for (const { node } of this.list()) node.stop();
      await Promise.allSettled(starts);
      throw thrown;
    }
  }

  /** @throws HarnessError if no upgrade version is configured. */
  async upgrade(id: NodeId): Promise<Verification> {
    if (this.#options.upgraded === undefined)
      throw new HarnessError("There is no version to upgrade to.");
    const { node } = this.get(id);
    const end = await node.terminate();
    if (!end.holds) return end;
    this.#starts.upgrade(id);
    return node.restart();
  }

  stop(): void {
    this.#isStopped = true;
    for (const { node, agent } of this.list()) {
      node.stop();
      agent.close();
    }
  }

  #create(id: NodeId, pod: Pod, resources: RunResources): Member {
    const { linkConditions = PERFECT_LINKS, server } = this.#options;
    const { address, agent } = pod;
    const peers = [...resources.pods.values()].filter((other) => other !== pod);
    const traffic = new Traffic({
      agent,
      linkConditions,
      blockedPorts: this.blockedPorts,
      peerPort: this.#peerPortOf(id),
      peers: peers.map((peer) => peer.address),
    });
    const disk = resources.disks.of(id);
    const clock = server ? null : this.#createClock(id, resources);
    const node: DockerNode = new DockerNode({
      id,
      disk,
      client: pod.client,
      initTimeoutMs: this.#options.initTimeoutMs ?? INIT_TIMEOUT_MS,
      initLine: this.#initLine(id),
      isInitReply: ({ dest, body }) => dest === this.#control.id && body.in_reply_to === 0,
      containerSpec: async (incarnation) => {
        await clock?.beforeStart();
        return this.#starts.containerSpec(id, pod, resources, clock, incarnation);
      },
      openLink:
        server &&
        ((link) =>
          new ServerLink(
            this.#options.clock,
            server,
            this.#starts.endpointOf(id, server, resources),
            link,
          )),
      onReady: () => this.get(id).nodeFaults.onReady(),
      causeOf: (ended, lastOutput) => this.get(id).nodeFaults.causeOf(ended, lastOutput),
      events: {
        onMessage: (message) => this.#events.onMessage(id, message),
        onBadOutput: (...facts) => this.#events.onBadOutput(id, ...facts),
        onExited: (...facts) => this.#events.onExited(id, ...facts),
        onLost: (how) => this.#events.onLost(id, how),
        onGone: () => this.#events.onGone(id),
      },
    });
    const nodeFaults = new NodeNodeFaults({
      node,
      disk,
      clock: clock ?? (server ? this.#clockOfServer(node, resources) : null),
      serverDisk: server ? this.#diskOfServer(node, server, resources) : null,
      docker: this.#options.daemon.docker,
      traffic: new TrafficNodeFaults({
        traffic,
        agent,
        peerPort: traffic.peerPort,
        peers: peers.map((peer) => peer.address),
      }),
    });
    return { id, address, agent, node, traffic, nodeFaults };
  }

  #createClock(id: NodeId, { disks, libfaketime }: RunResources): FaultyClock | null {
    if (libfaketime === null) return null;
    return createFaultyClock({
      file: disks.clockOf(id),
      library: libfaketime,
      askRealtime: () => askRealtime(this.#control, id),
    });
  }

  #clockOfServer(node: DockerNode, { labels }: RunResources): ServerClock {
    return new ServerClock({
      docker: this.#options.daemon.docker,
      image: this.#options.image,
      labels,
      name: `faultline-${this.#runId}-${node.id}-clock`,
      containerId: () => node.container?.container.id ?? null,
    });
  }

  #diskOfServer(
    node: DockerNode,
    server: ServerInImage,
    { disks, labels }: RunResources,
  ): ServerDisk {
    const { daemon, image } = this.#options;
    const name = `faultline-${this.#runId}-${node.id}-strace`;
    const dataFolder = dataFolderOf(roleInImage(server, node.id)) ?? "";
    const strace = { docker: daemon.docker, image, labels, name };
    return new ServerDisk(strace, node, disks.of(node.id), dataFolder);
  }

  #initLine(id: NodeId): string {
    const body = { type: "init", msg_id: 0, node_id: id, node_ids: this.#options.nodes };
    return JSON.stringify({ src: this.#control.id, dest: id, body });
  }

  #onAgentLost(id: NodeId): void {
    if (this.#isStopped) return;
    this.#events.onLost(id, "lost its network container, including its address and firewall rules");
  }
}
