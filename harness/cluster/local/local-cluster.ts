import { randomUUID } from "node:crypto";
import type { Session } from "../../client/client.ts";
import { assert } from "../../core/assert.ts";
import type { NodeId } from "../../core/ids.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { NodeNote } from "../../core/verdicts/blocking.ts";
import type { NodeView } from "../../node/program.ts";
import type { Cluster, Incident, Network, NodeFaults, Processes } from "../cluster.ts";
import { PERFECT_LINKS } from "../cluster.ts";
import { ByzantineNodes } from "../common/byzantine-nodes.ts";
import { IncidentLog } from "../common/incident-log.ts";
import { readNodeNotes } from "../common/node-notes.ts";
import { askView } from "../common/node-requests.ts";
import { Sessions } from "../common/sessions.ts";
import { Dispatch, type LocalMessageCounts } from "./dispatch.ts";
import { introduce } from "./introduce.ts";
import { localNetwork } from "./local-network.ts";
import { LocalNode } from "./local-node.ts";
import { LocalNodeFaults } from "./node-faults.ts";
import { type LocalClusterOptions, processSpec, stderrFileOf } from "./options.ts";
import { OutputDiagnosis } from "./output-diagnosis.ts";
import { OwnNetworks } from "./own-networks.ts";
import { localProcesses } from "./processes.ts";
import { type Reaper, startReaper } from "./reaper.ts";
import { type Inlet, Router } from "./router.ts";
import { serviceInlets } from "./service-inlet.ts";

const INIT_TIMEOUT_MS = 10_000;
/** Starts at 1 as in Maelstrom, because many programs treat 0 as no id. */
const INIT_ID = 1;
/** Some programs query a service after `init` before they are ready. Maelstrom's clients start about this late. */
const HEAD_START_MS = 200;

/** Creates a cluster of child processes that use Maelstrom's protocol on stdio. This process is their network. */
export function createLocalCluster(options: LocalClusterOptions): Cluster {
  return new LocalCluster(options);
}

class LocalCluster implements Cluster {
  readonly driver = "local";
  readonly nodes: readonly NodeId[];
  readonly network: Network;
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;
  readonly #runId = randomUUID();
  readonly #options: LocalClusterOptions;
  readonly #members: ReadonlyMap<NodeId, LocalNode>;
  readonly #router: Router;
  readonly #dispatch: Dispatch;
  readonly #sessions: Sessions;
  readonly #nodeFaults: LocalNodeFaults;
  /** The session that sends `init`. */
  readonly #initSession: Session;
  /** The session for the cluster's own requests to node hosts. */
  readonly #control: Session;
  readonly #incidents = new IncidentLog();
  /** Null for Faultline's own hosts, whose output needs no diagnosis. */
  readonly #diagnosis: OutputDiagnosis | null;
  readonly #upgraded = new Set<NodeId>();
  readonly #byzantine: ByzantineNodes;
  #reaper: Reaper | null = null;
  #networks: OwnNetworks | null = null;
  #stopping: Promise<void> | null = null;

  constructor(options: LocalClusterOptions) {
    this.#options = options;
    this.nodes = options.nodes;
    this.#sessions = new Sessions(
      options.clock,
      (node, message) => this.#router.handOver(message.src, node, JSON.stringify(message)),
      { onLate: (node) => this.#diagnosis?.onLate(node) },
    );
    const diagnosisOptions = {
      clock: options.clock,
      speaker: (node: NodeId) => this.#member(node),
      tell: (node: NodeId, message: string) => this.#incidents.unheard(node, message),
    };
    this.#diagnosis = options.isForeign ? new OutputDiagnosis(diagnosisOptions) : null;
    this.#byzantine = new ByzantineNodes(this, options.clock);
    this.#initSession = this.#sessions.open();
    this.#control = this.#sessions.open();
    this.#members = new Map(options.nodes.map((id) => [id, this.#createNode(id)]));
    const services = options.isForeign
      ? serviceInlets(options.seed, (name, to, line) => {
          if (this.#members.has(to)) this.#router.carry(name, to, line, true);
          else this.#incidents.unknownDestination(name, to);
        })
      : new Map();
    const inlets = new Map<string, Inlet>([...this.#members, ...services]);
    this.#router = new Router(options.clock, options.seed, inlets, options.observer);
    this.#router.shape(options.linkConditions ?? PERFECT_LINKS);
    this.#dispatch = new Dispatch({
      inlets,
      router: this.#router,
      sessions: this.#sessions,
      hearing: this.#diagnosis,
      incidents: this.#incidents,
      observer: options.observer,
    });
    this.network = localNetwork({
      nodes: options.nodes,
      router: this.#router,
      isUp: (node) => this.#member(node).state !== "down",
      ownNetworks: () => this.#networks,
    });
    this.#nodeFaults = new LocalNodeFaults({
      nodes: options.nodes,
      clock: options.clock,
      router: this.#router,
      member: (node) => this.#member(node),
      ask: (node, request, timeoutMs) => this.#control.call(node, request, timeoutMs),
      trafficOf: (node) => this.#networks?.nodeFaultsOf(node) ?? null,
    });
    this.nodeFaults = this.#byzantine.addTo(this.#nodeFaults);
    this.processes = localProcesses(options, {
      member: (node) => this.#member(node),
      introduce: (node) => this.#introduce(node),
      control: this.#control,
      upgraded: this.#upgraded,
    });
  }

  async start(): Promise<void> {
    assert(!this.#reaper && !this.#stopping, "a cluster can be started only once");
    this.#reaper = startReaper(this.#runId);
    try {
      await this.#openNetworks();
      const start = (node: NodeId): Promise<void> => this.#member(node).start();
      await (this.#options.startAll?.(start) ?? Promise.all(this.nodes.map(start)));
      await Promise.all(this.nodes.map((node) => this.#introduce(node)));
      if (this.#options.isForeign) await sleep(this.#options.clock, HEAD_START_MS);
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

  async inspect(node: NodeId): Promise<NodeView | null> {
    if (this.#options.isForeign) return null;
    return askView(this.#control, node);
  }

  incidents(): readonly Incident[] {
    return this.#incidents.list();
  }

  onIncident(listener: (incident: Incident) => void): void {
    this.#incidents.listen(listener);
  }

  nodeNotes(): readonly NodeNote[] {
    const { clock } = this.#options;
    return readNodeNotes(
      new Map(this.nodes.map((id) => [id, stderrFileOf(this.#options, id)])),
      clock,
    );
  }

  messageCounts(): LocalMessageCounts {
    return this.#dispatch.counts();
  }

  async #introduce(node: NodeId): Promise<void> {
    const { initTimeoutMs = INIT_TIMEOUT_MS, introduction } = this.#options;
    if (!introduction) return;
    const session = this.#sessions.open();
    await introduce(session, node, introduction, initTimeoutMs, () => this.#member(node).state);
  }

  async #stopNow(): Promise<void> {
    this.#router.close();
    this.#sessions.closeAll();
    await this.#diagnosis?.flushOutput();
    await Promise.allSettled([...this.#members.values()].map((node) => node.stop()));
    await this.#networks?.close();
    await this.#reaper?.close();
  }

  async #openNetworks(): Promise<void> {
    const { linkConditions = PERFECT_LINKS, nodes, ownNetworks } = this.#options;
    if (!ownNetworks) return;
    this.#networks = await OwnNetworks.open({
      ...ownNetworks,
      nodes,
      linkConditions,
      stateOf: (node) => this.#member(node).state,
    });
  }

  #member(id: NodeId): LocalNode {
    const node = this.#members.get(id);
    assert(node !== undefined, () => `'${id}' is not a node of this cluster`);
    return node;
  }

  #createNode(id: NodeId): LocalNode {
    const { initTimeoutMs = INIT_TIMEOUT_MS, isForeign = false, isServer = false } = this.#options;
    const init = { type: "init", msg_id: INIT_ID, node_id: id, node_ids: this.nodes };
    const initLine = JSON.stringify({ src: this.#initSession.id, dest: id, body: init });
    return new LocalNode({
      id,
      initTimeoutMs,
      holdsUntilReady: isForeign,
      isServer,
      initLine,
      isInitReply: ({ dest, body }) =>
        dest === this.#initSession.id && body.in_reply_to === INIT_ID,
      processSpec: (incarnation) => {
        const isUpgraded = this.#upgraded.has(id);
        const faulty = {
          ...this.#nodeFaults.settingsOf(id),
          ...(isUpgraded && { isUpgraded }),
          ...(this.#byzantine.has(id) && { isByzantine: true }),
        };
        const spec = processSpec(this.#options, this.#runId, id, incarnation, faulty);
        return this.#networks
          ? { ...spec, command: this.#networks.entered(id, spec.command) }
          : spec;
      },
      events: {
        onMessage: (message, line) => this.#dispatch.route(id, message, line),
        onGreeted: () => this.#dispatch.passBy(this.#initSession.id, id, initLine),
        onInitResponse: (line) => this.#dispatch.passBy(id, this.#initSession.id, line),
        onBadOutput: (lineNumber, problem, line) =>
          this.#incidents.badOutput(id, lineNumber, problem, line),
        onExited: (how, lastOutput, cause) => {
          const newTypes = this.#diagnosis?.unhandledTypes(id, this.#sessions.openTypes(id));
          this.#incidents.exited(id, how, lastOutput, cause, cause === null ? newTypes : []);
        },
        causeOf: (lastOutput) => this.#nodeFaults.causeOf(id, lastOutput),
        onSpawned: (pid) => this.#reaper?.watch(pid),
        onGone: (pid) => {
          this.#reaper?.forget(pid);
          this.#sessions.nodeGone(id);
        },
      },
    });
  }
}
