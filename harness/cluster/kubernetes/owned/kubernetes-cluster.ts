import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Session } from "../../../client/client.ts";
import { assert } from "../../../core/assert.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { NodeNote } from "../../../core/verdicts/blocking.ts";
import type { Message } from "../../../node/message.ts";
import type { NodeView } from "../../../node/program.ts";
import {
  type Cluster,
  type Incident,
  type Network,
  type NodeFaults,
  PERFECT_LINKS,
  type Processes,
} from "../../cluster.ts";
import { ByzantineNodes } from "../../common/byzantine-nodes.ts";
import { IncidentLog } from "../../common/incident-log.ts";
import { readNodeNotes } from "../../common/node-notes.ts";
import { askToStallDisk, askView } from "../../common/node-requests.ts";
import { Sessions } from "../../common/sessions.ts";
import { within } from "../../common/within.ts";
import { ClientLink, type ClientLinkOptions } from "../../docker/client-link.ts";
import { incidentSchema } from "../../docker/members.ts";
import { CLIENT_PORT, PEER_PORT } from "../../docker/options.ts";
import { ServerLink } from "../../docker/server-link.ts";
import { portsOf, roleOf, startInOrder } from "../../server/roles.ts";
import { addressOf, initTimeoutMsOf, type ServerAddress } from "../../server/server.ts";
import { nodeFaultsOf, OWNED_CAPABILITIES, refusedProcessFaults } from "../capabilities.ts";
import { ClientPorts } from "../client-ports.ts";
import { PodNetwork } from "../pod-network.ts";
import { launchFor } from "./launch.ts";
import type { KubernetesClusterOptions } from "./options.ts";
import { PodNode } from "./pod-node.ts";
import { RunPods } from "./run-pods.ts";

const INIT_TIMEOUT_MS = 60_000;
const SAVE_TIMEOUT_MS = 7_000;
const LOST_HINT =
  "The pod was evicted or deleted, or the connection to the API server was interrupted.";

/** A cluster of pods in a namespace that Faultline creates. */
export class KubernetesCluster implements Cluster {
  readonly driver = "kubernetes";
  readonly nodes: readonly NodeId[];
  readonly network: Network;
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;
  readonly #options: KubernetesClusterOptions;
  readonly #sessions: Sessions;
  /** The session for the cluster's own requests: `init`, `inspect` and fault verification. */
  readonly #control: Session;
  readonly #incidents = new IncidentLog();
  readonly #pods: RunPods;
  readonly #ports: ClientPorts;
  readonly #members = new Map<NodeId, PodNode>();
  readonly #byzantine: ByzantineNodes;
  #stopping: Promise<void> | null = null;

  constructor(options: KubernetesClusterOptions) {
    const { clock, linkConditions = PERFECT_LINKS, nodes, partitionPorts = [], runs } = options;
    this.#options = options;
    this.nodes = nodes;
    this.#sessions = new Sessions(
      clock,
      (node, message) => this.#members.get(node)?.accept(JSON.stringify(message)) ?? false,
    );
    this.#control = this.#sessions.open();
    this.#pods = new RunPods(options);
    this.#ports = new ClientPorts((node) => ({
      address: this.#addressOf(node),
      agent: this.#pods.get(node).agent,
    }));
    this.processes = {
      ...refusedProcessFaults(OWNED_CAPABILITIES),
      kill: async (node) => this.#of(node).end("SIGKILL"),
      terminate: async (node) => this.#of(node).end("SIGTERM"),
      restart: async (node) => this.#of(node).restart(),
      pause: async (node) => this.#of(node).setPaused(true),
      resume: async (node) => this.#of(node).setPaused(false),
      state: (node) => this.#members.get(node)?.state ?? "down",
      ...(!runs.server && {
        stallDisk: (node, afterSyncs) => askToStallDisk(this.#control, node, afterSyncs),
      }),
    };
    const network = new PodNetwork({
      nodes,
      linkConditions,
      blockedPorts: partitionPorts,
      portOf: (node) => this.#addressOf(node).peerPort,
      stateOf: this.processes.state,
      placeOf: (node) => this.#pods.get(node),
    });
    this.network = {
      partition: (grudge) => network.partition(grudge),
      heal: () => network.partition(new Map()),
    };
    this.#byzantine = new ByzantineNodes(this, clock);
    this.nodeFaults = this.#byzantine.addTo(nodeFaultsOf(network, OWNED_CAPABILITIES));
  }

  async start(): Promise<void> {
    try {
      await this.#pods.create();
      await this.#ports.open(this.nodes);
      for (const node of this.nodes) this.#members.set(node, this.#createNode(node));
      // Applies the baseline link conditions, and shows early whether the agents can set rules.
      await this.network.heal();
      const { server = {} } = this.#options.runs;
      await startInOrder(server, this.nodes, (node) => this.#of(node).start());
    } catch (thrown) {
      await this.stop();
      throw thrown;
    }
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stopNow();
    return this.#stopping;
  }

  openSession(): Session {
    return this.#sessions.open();
  }

  inspect(node: NodeId): Promise<NodeView | null> {
    return askView(this.#control, node);
  }

  incidents(): readonly Incident[] {
    return this.#incidents.list();
  }

  onIncident(listener: (incident: Incident) => void): void {
    this.#incidents.listen(listener);
  }

  nodeNotes(): readonly NodeNote[] {
    const logs = new Map(this.nodes.map((node) => [node, this.#fileOf(node, "stderr.log")]));
    return readNodeNotes(logs, this.#options.clock);
  }

  /** Messages between pods go through the cluster's network and are not counted. */
  messageCounts(): null {
    return null;
  }

  async #stopNow(): Promise<void> {
    this.#sessions.closeAll();
    const saved = [...this.#members].flatMap(([id, node]) => [node.stop(), this.#saveLogs(id)]);
    await within(SAVE_TIMEOUT_MS, Promise.allSettled(saved), () => {});
    this.#ports.close();
    await this.#pods.remove();
  }

  /** The agent can read only the log files that are in the data folder. */
  async #saveLogs(node: NodeId): Promise<void> {
    const { server } = this.#options.runs;
    const { dataFolder, logs = [] } = server ? roleOf(server, node) : {};
    if (dataFolder === undefined) return;
    const save = async (file: string): Promise<void> => {
      const inside = path.posix.relative(dataFolder, path.posix.resolve(dataFolder, file));
      if (inside.startsWith("..")) return;
      const text = await this.#pods.get(node).agent.read(inside);
      writeFileSync(this.#fileOf(node, path.posix.basename(file)), text);
    };
    await Promise.allSettled(logs.map(save));
  }

  #createNode(id: NodeId): PodNode {
    const { server } = this.#options.runs;
    const { agent, pod } = this.#pods.get(id);
    const logFile = this.#fileOf(id, "stderr.log");
    mkdirSync(path.dirname(logFile), { recursive: true });
    void agent.ended.then(() => {
      if (!this.#stopping) this.#incidents.infrastructure(id, "lost its agent", LOST_HINT);
    });
    return new PodNode({
      id,
      pod,
      agent,
      logFile,
      initTimeoutMs: server ? initTimeoutMsOf(server) : INIT_TIMEOUT_MS,
      launch: (incarnation) =>
        launchFor(this.#options, {
          node: this.#addressOf(id),
          nodes: this.nodes.map((node) => this.#addressOf(node)),
          incarnation,
          isByzantine: this.#byzantine.has(id),
        }),
      openLink: () => this.#openLink(id),
      onExited: (how, lastOutput) => this.#incidents.exited(id, how, lastOutput, null),
      onGone: () => this.#sessions.nodeGone(id),
    });
  }

  #openLink(node: NodeId): ClientLink | ServerLink {
    const { clock, program, runs } = this.#options;
    const endpoint = this.#ports.endpointOf(node, program?.settings ?? {});
    const init = { type: "init", msg_id: 0, node_id: node, node_ids: this.nodes };
    const link: ClientLinkOptions = {
      node,
      host: endpoint.host,
      port: endpoint.port,
      initLine: JSON.stringify({ src: this.#control.id, dest: node, body: init }),
      isInitReply: ({ body, dest }) => dest === this.#control.id && body.in_reply_to === 0,
      onMessage: (message) => this.#onMessage(node, message),
      onBadOutput: (...facts) => this.#incidents.badOutput(node, ...facts),
    };
    return runs.server ? new ServerLink(clock, runs.server, endpoint, link) : new ClientLink(link);
  }

  #onMessage(from: NodeId, message: Message): void {
    const incident = incidentSchema.safeParse(message);
    if (incident.success) this.#incidents.unknownDestination(from, incident.data.body.destination);
    else if (!this.#sessions.deliver(message))
      this.#incidents.unknownDestination(from, message.dest);
  }

  #addressOf(node: NodeId): ServerAddress {
    const { server } = this.#options.runs;
    const ports = server ? portsOf(server, node) : { client: CLIENT_PORT, peer: PEER_PORT };
    return addressOf(node, this.#pods.get(node).addresses[0] ?? "", ports);
  }

  #fileOf(node: NodeId, name: string): string {
    return path.resolve(this.#options.dataRoot, node, name);
  }

  #of(node: NodeId): PodNode {
    const member = this.#members.get(node);
    assert(member !== undefined, `'${node}' is not a node of this cluster, or was never started`);
    return member;
  }
}
