import { randomUUID } from "node:crypto";
import type { Session } from "../../client/client.ts";
import { assert } from "../../core/assert.ts";
import { HarnessError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { NodeNote } from "../../core/verdicts/blocking.ts";
import type { Message } from "../../node/message.ts";
import type { NodeView } from "../../node/program.ts";
import type {
  Cluster,
  Grudge,
  Incident,
  Network,
  NodeFaults,
  Processes,
  Verification,
} from "../cluster.ts";
import { ByzantineNodes } from "../common/byzantine-nodes.ts";
import { IncidentLog } from "../common/incident-log.ts";
import { readNodeNotes } from "../common/node-notes.ts";
import { askToStallDisk, askView } from "../common/node-requests.ts";
import { Sessions } from "../common/sessions.ts";
import { within } from "../common/within.ts";
import { partitionLinks } from "../network/partition.ts";
import { incidentSchema, type Member, type MemberEvents, Members } from "./members.ts";
import type { DockerClusterOptions } from "./options.ts";
import { type Reaper, startReaper } from "./reaper.ts";
import { listRunObjects, removeRunObjects } from "./removal.ts";
import { createResources, stderrFileOf } from "./run-resources.ts";
import { withoutDisk } from "./server-container.ts";

const RUN_ID_CHARS = 12;
const HEAL_HINT = "Once Docker responds again, run `faultline heal` to remove what is left.";
/** The timeout for each of the shutdown steps, any of which an unreachable daemon would block. */
const STOP_TIMEOUT_MS = 4_000;

/** Creates a cluster of containers on their own private network. */
export function createDockerCluster(options: DockerClusterOptions): Cluster {
  return new DockerCluster(options);
}

class DockerCluster implements Cluster {
  readonly driver = "docker";
  readonly nodes: readonly NodeId[];
  readonly network: Network;
  readonly processes: Processes;
  readonly nodeFaults: NodeFaults;
  readonly #runId = randomUUID().replaceAll("-", "").slice(0, RUN_ID_CHARS);
  readonly #options: DockerClusterOptions;
  readonly #sessions: Sessions;
  /** The session for the cluster's own requests: `init`, `inspect` and fault verification. */
  readonly #control: Session;
  readonly #incidents = new IncidentLog();
  readonly #members: Members;
  #reaper: Reaper | null = null;
  #starting: Promise<void> | null = null;
  #stopping: Promise<void> | null = null;

  constructor(options: DockerClusterOptions) {
    this.#options = options;
    this.nodes = options.nodes;
    this.#sessions = new Sessions(options.clock, (node, message) =>
      this.#members.accept(node, JSON.stringify(message)),
    );
    this.#control = this.#sessions.open();
    const byzantine = new ByzantineNodes(this, options.clock);
    this.#members = new Members(options, this.#runId, this.#control, {
      ...this.#memberEvents(),
      isByzantine: (node) => byzantine.has(node),
    });
    const of = (node: NodeId): Member => this.#members.get(node);
    const noDisk = (node: NodeId) => withoutDisk(options.server, node);
    this.network = {
      partition: (grudge) => this.#partition(grudge),
      heal: () => this.#partition(new Map()),
    };
    this.processes = {
      kill: async (node) => of(node).node.kill(),
      terminate: async (node) => of(node).node.terminate(),
      losePower: async (node) => noDisk(node) ?? of(node).node.losePower(),
      ...(options.server
        ? {
            crashAt: async (node, points, withinMs) =>
              noDisk(node) ?? of(node).nodeFaults.serverDisk.crashAt(points, withinMs),
            restoreStaleChunk: async (node, seed) =>
              noDisk(node) ?? of(node).nodeFaults.serverDisk.restoreStaleChunk(seed),
          }
        : { stallDisk: (node, afterSyncs) => askToStallDisk(this.#control, node, afterSyncs) }),
      corrupt: async (node, corruption) => noDisk(node) ?? of(node).node.corrupt(corruption),
      isCorrupted: (node) => of(node).node.isCorrupted,
      restart: async (node) => of(node).node.restart(),
      upgrade: (node) => this.#members.upgrade(node),
      pause: async (node) => of(node).node.pause(),
      resume: async (node) => of(node).node.resume(),
      freeze: async (node) => of(node).node.freeze(),
      thaw: async (node) => of(node).node.thaw(),
      state: (node) => this.#members.state(node),
    };
    this.nodeFaults = byzantine.addTo({
      inject: async (node, nodeFault) =>
        (nodeFault.kind.startsWith("disk-") ? noDisk(node) : null) ??
        of(node).nodeFaults.inject(nodeFault),
      heal: async (node, kind) => of(node).nodeFaults.heal(kind),
    });
  }

  async start(): Promise<void> {
    assert(!this.#starting && !this.#stopping, "a cluster can be started only once");
    this.#reaper = startReaper(this.#runId);
    this.#starting = this.#startNow();
    try {
      await this.#starting;
    } catch (thrown) {
      const wasStopped = this.#stopping !== null;
      await this.stop();
      if (!wasStopped) throw thrown;
      throw new HarnessError("The cluster was stopped before it finished starting.", {
        cause: thrown,
      });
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
    const { clock } = this.#options;
    return readNodeNotes(
      new Map(this.nodes.map((id) => [id, stderrFileOf(this.#options, id)])),
      clock,
    );
  }

  /** Messages between containers go through the kernel and are not counted. */
  messageCounts(): null {
    return null;
  }

  async #startNow(): Promise<void> {
    this.#members.join(await createResources(this.#options, this.#runId));
    await this.#members.start();
  }

  async #stopNow(): Promise<void> {
    this.#sessions.closeAll();
    this.#members.stop();
    const started = this.#starting?.catch(() => {}) ?? Promise.resolve();
    const isLate = await within(STOP_TIMEOUT_MS, started, () => true);
    this.#members.stop();
    const saved = Promise.all(this.#members.list().map(({ node }) => node.saveLogs()));
    await within(STOP_TIMEOUT_MS, saved, () => []);
    const removal = this.#remove().catch(() => false);
    const isGone = await within(STOP_TIMEOUT_MS, removal, () => false);
    // If removal did not finish, the reaper keeps trying in the background.
    const reaped = isGone && !isLate ? this.#reaper?.dismiss() : this.#reaper?.close();
    await within(STOP_TIMEOUT_MS, Promise.resolve(reaped), () => {});
  }

  /** @returns whether a second check confirms that nothing is left. */
  async #remove(): Promise<boolean> {
    const { docker } = this.#options.daemon;
    const traces = await listRunObjects(docker, this.#runId);
    await Promise.all(traces.map((each) => removeRunObjects(docker, each)));
    return (await listRunObjects(docker, this.#runId)).length === 0;
  }

  #partition(grudge: Grudge): Promise<Verification> {
    return partitionLinks(this.#members.list(), grudge, this.#members.blockedPorts);
  }

  #memberEvents(): Omit<MemberEvents, "isByzantine"> {
    return {
      onMessage: (from, message) => this.#onMessage(from, message),
      onBadOutput: (node, ...facts) => this.#incidents.badOutput(node, ...facts),
      onExited: (node, ...facts) => this.#incidents.exited(node, ...facts),
      onLost: (node, how) => this.#incidents.infrastructure(node, how, HEAL_HINT),
      onGone: (node) => this.#sessions.nodeGone(node),
    };
  }

  #onMessage(from: NodeId, message: Message): void {
    const incident = incidentSchema.safeParse(message);
    if (incident.success) this.#incidents.unknownDestination(from, incident.data.body.destination);
    else if (!this.#sessions.deliver(message))
      this.#incidents.unknownDestination(from, message.dest);
  }
}
