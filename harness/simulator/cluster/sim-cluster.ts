import {
  type Cluster,
  type LinkConditions,
  type MessageCounts,
  PERFECT_LINKS,
} from "../../cluster/cluster.ts";
import { BaseCluster } from "../../cluster/common/base-cluster.ts";
import { type FaultControls, faultControls } from "../../cluster/fault-table.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed, type Seed } from "../../core/random.ts";
import { BLOCKING_EVENTS, type NodeNote } from "../../core/verdicts/blocking.ts";
import type { Message } from "../../node/message.ts";
import type { Output } from "../../node/node-runtime.ts";
import type { NodeView, ProgramFactory, ProgramOptions } from "../../node/program.ts";
import type { World } from "../engine/world.ts";
import { ClientRoute } from "../programs/client-route.ts";
import type { SimObserver } from "../programs/observer.ts";
import { type Envelope, SimNetwork } from "../programs/sim-network.ts";
import { SimNode } from "../programs/sim-node.ts";
import { untilWriting } from "../programs/until-writing.ts";
import { isIn, verifiedLinks } from "./shared-faults.ts";
import { restart, SIM_FAULTS } from "./sim-node-faults.ts";

export interface SimClusterOptions {
  readonly world: World;
  readonly nodes: readonly NodeId[];
  readonly createProgram: ProgramFactory;
  /** The program for a Byzantine node. Default: none, so no node can be Byzantine. */
  readonly createByzantine?: ProgramFactory | undefined;
  readonly program: ProgramOptions;
  readonly linkConditions?: LinkConditions;
  readonly seed: Seed;
  /** The maximum rate error of monotonic clocks, in microseconds per second. Default: 0. */
  readonly clockDriftPpm?: number;
  /** Receives the cluster's internal events as they happen. */
  readonly observer?: SimObserver;
}

/** Creates a deterministic simulation: nodes are in-process objects in virtual time, driven only by the seed. */
export function createSimCluster(options: SimClusterOptions): Cluster {
  return new SimCluster(options);
}

class SimCluster extends BaseCluster<SimNode> {
  readonly driver = "sim";
  /** Unused, but it reserves the client id that `init` comes from. */
  protected readonly control = this.sessions.open();
  protected readonly controls: FaultControls;
  readonly #options: SimClusterOptions;
  readonly #network: SimNetwork;
  readonly #nodeNotes: NodeNote[] = [];
  /** Routes between clients and nodes, by sender and receiver. */
  readonly #routes = new Map<string, Map<string, ClientRoute>>();
  #toClientsCount = 0;
  #unknownDestinationCount = 0;

  constructor(options: SimClusterOptions) {
    const { world, nodes, seed, linkConditions = PERFECT_LINKS, observer = {} } = options;
    super(nodes, world.clock);
    this.#options = options;
    for (const id of nodes) this.members.set(id, this.#createNode(id));
    const network = new SimNetwork(world, deriveSeed(seed, "network"), nodes, linkConditions, {
      deliver: ({ to, message }) => this.member(to).deliver(message),
      onSent: (envelope) => observer.onSent?.(envelope),
      onCopied: (envelope, copy) => observer.onCopied?.(envelope, copy),
      onLost: (envelope, why) => observer.onLost?.(envelope, why),
    });
    this.#network = network;
    const links = {
      ...verifiedLinks(nodes, network, () => network.counts.blocked),
      clog: network.clog.bind(network),
    };
    const shared = { byzantine: this.byzantine, network, observer, seed };
    this.controls = faultControls(SIM_FAULTS, {
      links: () => links,
      node: (id) => ({ ...shared, id, node: this.member(id), onGone: () => this.#onGone(id) }),
      restart: async (id) => restart(this.member(id)),
      state: (id) => this.member(id).state,
      isCorrupted: (id) => this.member(id).disk.refusal !== null,
      stallDisk: async (id, afterSyncs) => {
        this.member(id).stallDisk(afterSyncs);
        return isIn(this.member(id), "running");
      },
      untilWriting: (ids, wait) => {
        const disks = ids.map((id) => this.member(id).disk);
        return untilWriting(world.clock, disks, wait);
      },
    });
  }

  async start(): Promise<void> {
    for (const node of this.members.values()) node.start();
  }

  async stop(): Promise<void> {
    for (const node of this.members.values()) node.end();
    this.sessions.closeAll();
  }

  override async inspect(node: NodeId): Promise<NodeView | null> {
    return this.member(node).inspect();
  }

  override nodeNotes(): readonly NodeNote[] {
    return this.#nodeNotes;
  }

  override messageCounts(): MessageCounts {
    const { sent, delivered, blocked, lost, refused } = this.#network.counts;
    return {
      sent: sent + this.#toClientsCount + this.#unknownDestinationCount,
      delivered: delivered + this.#toClientsCount,
      dropped: blocked + lost + refused + this.#unknownDestinationCount,
    };
  }

  protected submit(node: NodeId, message: Message): boolean {
    const member = this.member(node);
    if (member.state === "down") return false;
    const { src, body } = message;
    const { observer } = this.#options;
    const envelope = { from: src, to: node, incarnation: 0, message };
    observer?.onSent?.(envelope);
    const route = this.#routeOf(src, node);
    const label = route.labelOf("deliver", body.type);
    const dueUs = this.#options.world.nowUs + route.nextDelayUs();
    this.#options.world.post(dueUs, label, this.#arriveAtNode, envelope);
    return true;
  }

  readonly #arriveAtNode = (envelope: Envelope): void => {
    if (this.member(envelope.to).deliver(envelope.message)) return;
    this.#options.observer?.onLost?.(envelope, "receiver-down");
    this.#onGone(envelope.to);
  };

  #send(node: SimNode, { message }: Output): void {
    const { dest, body } = message;
    if (this.members.has(dest)) {
      this.#network.send(message, node.incarnation);
      return;
    }
    // Drop the response to `init`, which the node generated for itself.
    if (dest === "c0" && body.in_reply_to === 0) return;
    const envelope = { from: node.id, to: dest, incarnation: node.incarnation, message };
    this.#options.observer?.onSent?.(envelope);
    const route = this.#routeOf(node.id, dest);
    const dueUs = this.#options.world.nowUs + route.nextDelayUs();
    const label = route.labelOf("client", body.type);
    this.#options.world.post(dueUs, label, this.#arriveAtClient, envelope);
  }

  readonly #arriveAtClient = ({ from, to, message }: Envelope): void => {
    this.#options.observer?.onReceived?.(message);
    if (this.sessions.deliver(message)) this.#toClientsCount++;
    else {
      this.#unknownDestinationCount++;
      this.incidentLog.unknownDestination(from, to);
    }
  };

  /** Fails the node's pending requests, so that its clients stop waiting. */
  #onGone(node: NodeId): void {
    this.#options.world.wake();
    this.sessions.nodeGone(node);
  }

  #routeOf(from: string, to: string): ClientRoute {
    const known = this.#routes.get(from)?.get(to);
    if (known) return known;
    const route = new ClientRoute(this.#options.seed, from, to);
    const routes = this.#routes.get(from) ?? new Map<string, ClientRoute>();
    this.#routes.set(from, routes.set(to, route));
    return route;
  }

  #createNode(self: NodeId): SimNode {
    const { world, nodes, seed, createByzantine, program, observer = {} } = this.#options;
    const { clockDriftPpm = 0 } = this.#options;
    return new SimNode(world, {
      self,
      nodes,
      seed,
      createProgram: (env, options) => {
        const { createProgram } = this.#options;
        return ((this.byzantine.has(self) && createByzantine) || createProgram)(env, options);
      },
      program,
      clockDriftPpm,
      events: {
        send: (node, output) => this.#send(node, output),
        onHandled: (node) => observer.onHandled?.(node),
        onSynced: (node) => observer.onSynced?.(node),
        onNote: (node, event, detail) => {
          if (BLOCKING_EVENTS.includes(event))
            this.#nodeNotes.push({ node: node.id, at: world.clock.now(), event, detail });
          observer.onNote?.(node, event, detail);
        },
        onReceived: (message) => observer.onReceived?.(message),
        onProcess: (node, what) => observer.onProcess?.(node, what),
        onCrashed: (node, why, cause) => {
          this.#onGone(node.id);
          this.incidentLog.exited(node.id, "crashed", why, cause);
        },
      },
    });
  }
}
