import { randomUUID } from "node:crypto";
import type { Cluster } from "../../cluster/cluster.ts";
import { PERFECT_LINKS, type Verification } from "../../cluster/cluster.ts";
import { askToStallDisk } from "../../cluster/common/node-requests.ts";
import { type FaultControls, type FaultTargets, faultControls } from "../../cluster/fault-table.ts";
import {
  Dispatch,
  type Inlet,
  type RoutedMessageCounts,
} from "../../cluster/maelstrom/dispatch.ts";
import { HEAD_START_MS, INIT_TIMEOUT_MS, initOf } from "../../cluster/maelstrom/init.ts";
import { introduce } from "../../cluster/maelstrom/introduce.ts";
import { OutputDiagnosis } from "../../cluster/maelstrom/output-diagnosis.ts";
import { serviceInlets } from "../../cluster/maelstrom/service-inlet.ts";
import { type PortReservation, reservePorts } from "../../cluster/server/reserve-ports.ts";
import { assert } from "../../core/assert.ts";
import type { NodeId } from "../../core/ids.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Message } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";
import { RealCluster } from "../common/real-cluster.ts";
import { HostFaults } from "./host-faults.ts";
import { BINARY_FAULTS, type LocalMember, PROGRAM_FAULTS, SERVER_FAULTS } from "./local-faults.ts";
import { LocalNode } from "./local-node.ts";
import { openPortsOf } from "./open-ports.ts";
import { dataFolderOf, type LocalClusterOptions, processSpec } from "./options.ts";
import { OwnNetworks } from "./own-networks.ts";
import { type Reaper, startReaper } from "./reaper.ts";
import { type RoutedLinks, routedLinks } from "./routed-links.ts";
import { Router } from "./router.ts";

/** Creates a cluster of child processes that use Maelstrom's protocol on stdio. This process is their network. */
export function createLocalCluster(options: LocalClusterOptions): Cluster {
  return new LocalCluster(options);
}

class LocalCluster extends RealCluster<LocalMember, LocalClusterOptions> {
  readonly driver = "local";
  /** The session that sends `init`. It is opened first, because Maelstrom's `init` comes from `c0`. */
  readonly #initSession = this.sessions.open();
  protected readonly control = this.sessions.open();
  protected readonly controls: FaultControls;
  readonly #runId = randomUUID();
  readonly #router: Router;
  readonly #links: RoutedLinks;
  readonly #dispatch: Dispatch;
  /** Null for Faultline's own hosts, whose output needs no diagnosis. */
  readonly #diagnosis: OutputDiagnosis | null;
  #reaper: Reaper | null = null;
  #networks: OwnNetworks | null = null;
  #reservation: PortReservation | null = null;

  constructor(options: LocalClusterOptions) {
    super(options, { onLate: (node) => this.#diagnosis?.onLate(node) });
    const diagnosisOptions = {
      clock: options.clock,
      speaker: (node: NodeId) => this.member(node).node,
      tell: (node: NodeId, message: string) => this.incidentLog.unheard(node, message),
    };
    this.#diagnosis = options.isForeign ? new OutputDiagnosis(diagnosisOptions) : null;
    const nodes = new Map(options.nodes.map((id) => [id, this.#createNode(id)]));
    const services = options.isForeign
      ? serviceInlets(options.seed, (name, to, line) => {
          if (nodes.has(to)) this.#router.carry(name, to, line, true);
          else this.incidentLog.unknownDestination(name, to);
        })
      : new Map();
    const inlets = new Map<string, Inlet>([...nodes, ...services]);
    this.#router = new Router(options.clock, options.seed, inlets, options.observer);
    this.#router.shape(options.linkConditions ?? PERFECT_LINKS);
    this.#dispatch = new Dispatch({
      inlets,
      router: this.#router,
      sessions: this.sessions,
      hearing: this.#diagnosis,
      incidents: this.incidentLog,
      observer: options.observer,
    });
    this.#links = routedLinks(options, this.#router, (id) => this.member(id).node.state !== "down");
    for (const [id, node] of nodes) this.members.set(id, this.#createMember(id, node));
    const table = options.isServer
      ? SERVER_FAULTS
      : options.isForeign
        ? BINARY_FAULTS
        : PROGRAM_FAULTS;
    const targets: FaultTargets<LocalMember, RoutedLinks> = {
      links: () => ({
        ...this.#links,
        partition: (it) => (this.#networks ?? this.#links).partition(it),
      }),
      node: (id) => this.member(id),
      restart: (id) => this.#restart(id),
      state: (id) => this.member(id).node.state,
      isCorrupted: (id) => this.member(id).isCorrupted,
      ...(table === PROGRAM_FAULTS && {
        stallDisk: (id, afterSyncs) => askToStallDisk(this.control, id, afterSyncs),
      }),
    };
    this.controls = faultControls(table, targets, options.capabilities);
  }

  async start(): Promise<void> {
    assert(!this.#reaper && !this.isStopping, "a cluster can be started only once");
    this.#reaper = startReaper(this.#runId);
    try {
      this.#reservation = await reservePorts(this.options.portCount ?? 0);
      await this.#openNetworks();
      const start = (node: NodeId): Promise<void> => this.member(node).node.start();
      await (this.options.startAll?.(start) ?? Promise.all(this.nodes.map(start)));
      await Promise.all(this.nodes.map((node) => this.#introduce(node)));
      if (this.options.isForeign) await sleep(this.options.clock, HEAD_START_MS);
      await this.#reportOpenPorts();
    } catch (thrown) {
      await this.stop();
      // An earlier stop may have ended before the ports were reserved.
      this.#reservation?.release();
      throw thrown;
    }
  }

  override async inspect(node: NodeId, part?: "leader"): Promise<NodeView | null> {
    if (this.options.isForeign) return null;
    return super.inspect(node, part);
  }

  override messageCounts(): RoutedMessageCounts {
    return this.#dispatch.counts();
  }

  protected submit(node: NodeId, message: Message): boolean {
    return this.#router.handOver(message.src, node, JSON.stringify(message));
  }

  async #restart(id: NodeId): Promise<Verification> {
    const verification = await this.member(id).node.restart();
    // If the node exits again, that is reported as an incident.
    if (verification.holds) await this.#introduce(id).catch(() => {});
    return verification;
  }

  async #introduce(node: NodeId): Promise<void> {
    const { initTimeoutMs = INIT_TIMEOUT_MS, introduction } = this.options;
    if (!introduction) return;
    const session = this.sessions.open();
    await introduce(session, node, introduction, initTimeoutMs, () => this.member(node).node.state);
  }

  protected async stopNow(): Promise<void> {
    this.#router.close();
    this.sessions.closeAll();
    await this.#reportOpenPorts();
    await this.#diagnosis?.flushOutput();
    await Promise.allSettled([...this.members.values()].map(({ node }) => node.stop()));
    await this.#networks?.close();
    await this.#reaper?.close();
    this.#reservation?.release();
  }

  async #reportOpenPorts(): Promise<void> {
    const { onOpenPorts, ownNetworks } = this.options;
    if (!onOpenPorts || ownNetworks) return;
    const running = [...this.members.values()].flatMap(({ dataFolder, id, node: { groupId } }) =>
      // A node's settings are in its environment, as JSON.
      groupId === null ? [] : { node: id, groupId, mark: JSON.stringify(dataFolder) },
    );
    onOpenPorts(await openPortsOf(running));
  }

  async #openNetworks(): Promise<void> {
    const { linkConditions = PERFECT_LINKS, nodes, ownNetworks } = this.options;
    if (!ownNetworks) return;
    this.#networks = await OwnNetworks.open({
      ...ownNetworks,
      nodes,
      linkConditions,
      stateOf: (node) => this.member(node).node.state,
    });
  }

  #createMember(id: NodeId, node: LocalNode): LocalMember {
    const networks = () => this.#networks;
    return {
      id,
      node,
      host: new HostFaults(id, node, this.control, this.options.clock),
      dataFolder: dataFolderOf(this.options, id),
      links: this.#links,
      byzantine: this.byzantine,
      clientFaults: this.clientFaults,
      isCorrupted: false,
      isUpgraded: false,
      restart: () => this.#restart(id),
      get traffic() {
        const traffic = networks()?.trafficOf(id);
        assert(traffic !== undefined, () => `${id} has a network namespace`);
        return traffic;
      },
    };
  }

  #createNode(id: NodeId): LocalNode {
    const { initTimeoutMs = INIT_TIMEOUT_MS, isForeign = false, isServer = false } = this.options;
    const { initLine, isInitReply } = initOf(this.#initSession.id, id, this.nodes);
    return new LocalNode({
      id,
      initTimeoutMs,
      holdsUntilReady: isForeign,
      isServer,
      initLine,
      isInitReply,
      processSpec: (incarnation) => {
        const { host, isUpgraded } = this.member(id);
        const ports = this.#reservation?.ports ?? [];
        const spec = processSpec(this.options, this.#runId, ports, id, {
          ...this.settingsOf(id, incarnation),
          ...host.settings(),
          ...(isUpgraded && { isUpgraded }),
        });
        return this.#networks
          ? { ...spec, command: this.#networks.entered(id, spec.command) }
          : spec;
      },
      events: {
        onMessage: (message, line) => this.#dispatch.route(id, message, line),
        onGreeted: () => this.#dispatch.passBy(this.#initSession.id, id, initLine),
        onInitResponse: (line) => this.#dispatch.passBy(id, this.#initSession.id, line),
        onBadOutput: (lineNumber, problem, line) =>
          this.incidentLog.badOutput(id, lineNumber, problem, line),
        onExited: (how, lastOutput, cause) => {
          const newTypes = this.#diagnosis?.unhandledTypes(id, this.sessions.openTypes(id));
          this.incidentLog.exited(id, how, lastOutput, cause, cause === null ? newTypes : []);
        },
        causeOf: (lastOutput) => this.member(id).host.causeOf(lastOutput),
        onSpawned: (pid) => this.#reaper?.watch(pid),
        onGone: (pid) => {
          this.#reaper?.forget(pid);
          this.sessions.nodeGone(id);
        },
      },
    });
  }
}
