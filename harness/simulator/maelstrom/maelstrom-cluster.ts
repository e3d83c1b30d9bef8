import type { LinkConditions, MessageCounts, Verification } from "../../cluster/cluster.ts";
import { BaseCluster } from "../../cluster/common/base-cluster.ts";
import { type FaultControls, faultControls } from "../../cluster/fault-table.ts";
import { Dispatch, type Inlet } from "../../cluster/maelstrom/dispatch.ts";
import { HEAD_START_MS, initOf } from "../../cluster/maelstrom/init.ts";
import { introduce } from "../../cluster/maelstrom/introduce.ts";
import { OutputDiagnosis } from "../../cluster/maelstrom/output-diagnosis.ts";
import { serviceInlets } from "../../cluster/maelstrom/service-inlet.ts";
import type { MessageObserver } from "../../cluster/message-observer.ts";
import type { NodeId } from "../../core/ids.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Body, Message } from "../../node/message.ts";
import { verifiedLinks } from "../cluster/shared-faults.ts";
import { LineNetwork } from "./line-network.ts";
import { MAELSTROM_FAULTS } from "./maelstrom-faults.ts";
import { MaelstromNode, type MaelstromNodeOptions } from "./maelstrom-node.ts";

export interface MaelstromClusterOptions
  extends Pick<
    MaelstromNodeOptions,
    "code" | "command" | "initTimeoutMs" | "observer" | "policy" | "seed" | "simulation"
  > {
  readonly nodes: readonly NodeId[];
  readonly linkConditions: LinkConditions;
  /** A setup message that each node receives after every start, once it is ready. */
  readonly introduction: Body | undefined;
  readonly messageObserver: MessageObserver | undefined;
}

/** Runs a Maelstrom program on each node, under a stepper. */
export class MaelstromCluster extends BaseCluster<MaelstromNode> {
  readonly driver = "sim";
  readonly isStepped = true;
  /** The session that sends `init`. It is opened first, because Maelstrom's `init` comes from `c0`. */
  protected readonly control = this.sessions.open();
  protected readonly controls: FaultControls;
  readonly #options: MaelstromClusterOptions;
  readonly #network: LineNetwork;
  readonly #dispatch: Dispatch;
  readonly #diagnosis: OutputDiagnosis;

  constructor(options: MaelstromClusterOptions) {
    const { linkConditions: conditions, messageObserver: observer, nodes, seed } = options;
    const { world } = options.simulation;
    super(nodes, world.clock, { onLate: (node) => this.#diagnosis.onLate(node) });
    this.#options = options;
    const { incidentLog: incidents, sessions } = this;
    const hearing = new OutputDiagnosis({
      clock: world.clock,
      speaker: (node) => this.member(node),
      tell: (node, message) => incidents.unheard(node, message),
    });
    for (const id of nodes) this.members.set(id, this.#createNode(id));
    const services = serviceInlets(seed, (name, to, line) => {
      if (this.members.has(to)) this.#network.carry(name, to, line, true);
      else {
        world.wake();
        incidents.unknownDestination(name, to);
      }
    });
    const inlets = new Map<string, Inlet>([...this.members, ...services]);
    const router = new LineNetwork({ world, seed, inlets, conditions, observer });
    this.#network = router;
    this.#diagnosis = hearing;
    this.#dispatch = new Dispatch({ inlets, router, sessions, hearing, incidents, observer });
    const network = router.links;
    const links = {
      ...verifiedLinks(nodes, network, () => network.counts.blocked),
      clog: network.clog.bind(network),
    };
    this.controls = faultControls(MAELSTROM_FAULTS, {
      links: () => links,
      node: (id) => ({ id, network, node: this.member(id) }),
      restart: (id) => this.#restart(id),
      state: (id) => this.member(id).state,
    });
  }

  /** Runs `work` while the nodes have their steppers. */
  async withSteppers<T>(work: () => Promise<T>): Promise<T> {
    const processes = [...this.members.values()].map(({ process }) => process);
    try {
      for (const process of processes) await process.prepare();
      return await work();
    } finally {
      for (const process of processes) await process.dispose();
    }
  }

  async start(): Promise<void> {
    await Promise.all(this.nodes.map((id) => this.member(id).start()));
    await Promise.all(this.nodes.map((id) => this.#introduce(id)));
    await sleep(this.#options.simulation.world.clock, HEAD_START_MS);
  }

  async stop(): Promise<void> {
    this.sessions.closeAll();
    await this.#diagnosis.flushOutput();
    for (const node of this.members.values()) node.stop();
  }

  /** The protocol has no request for a node's state. */
  override async inspect(): Promise<null> {
    return null;
  }

  override messageCounts(): MessageCounts {
    return this.#dispatch.counts();
  }

  protected submit(node: NodeId, message: Message): boolean {
    if (this.member(node).process.state === "down") return false;
    this.#network.handOver(message.src, node, JSON.stringify(message));
    return true;
  }

  async #restart(id: NodeId): Promise<Verification> {
    const verification = await this.member(id).restart();
    // If the node exits again, that is reported as an incident.
    if (verification.holds) await this.#introduce(id).catch(() => {});
    return verification;
  }

  async #introduce(id: NodeId): Promise<void> {
    const { initTimeoutMs, introduction } = this.#options;
    if (!introduction) return;
    await introduce(
      this.sessions.open(),
      id,
      introduction,
      initTimeoutMs,
      () => this.member(id).state,
    );
  }

  #createNode(id: NodeId): MaelstromNode {
    return new MaelstromNode({
      ...this.#options,
      ...initOf(this.control.id, id, this.nodes),
      id,
      incidents: this.incidentLog,
      onMessage: (message, line) => this.#dispatch.route(id, message, line),
      onExited: (how, lastOutput) => {
        const newTypes = this.#diagnosis.unhandledTypes(id, this.sessions.openTypes(id));
        this.incidentLog.exited(id, how, lastOutput, null, newTypes);
      },
      onGone: () => this.sessions.nodeGone(id),
    });
  }
}
