import { randomUUID } from "node:crypto";
import type { Cluster, Grudge } from "../../cluster/cluster.ts";
import { isPerfect } from "../../cluster/common/message-outcome.ts";
import { type FaultControls, faultControls } from "../../cluster/fault-table.ts";
import { type PlacedEndpoint, reachedAt } from "../../cluster/server/endpoint.ts";
import { startInOrder } from "../../cluster/server/roles.ts";
import { assert } from "../../core/assert.ts";
import { HarnessError } from "../../core/errors.ts";
import { type IoSite, IoSites } from "../../core/faults/io-sites.ts";
import type { NodeId } from "../../core/ids.ts";
import { within } from "../common/within.ts";
import { ContainerCluster } from "../containers/container-cluster.ts";
import { isListening } from "../network/link-probes.ts";
import { partitionLinks } from "../network/partition.ts";
import { createMember } from "./create-member.ts";
import { DOCKER_FAULTS, type DockerMember } from "./docker-faults.ts";
import type { DockerClusterOptions } from "./options.ts";
import type { Pod } from "./pod.ts";
import { type Reaper, startReaper } from "./reaper.ts";
import { listRunObjects, removeRunObjects } from "./removal.ts";
import { createResources, type RunResources } from "./run-resources.ts";

const RUN_ID_CHARS = 12;
const AGENT_LOST = "lost its network container, including its address and firewall rules";
const HEAL_HINT = "Once Docker responds again, run `faultline heal` to remove what is left.";
/** The timeout for each of the shutdown steps, any of which an unreachable daemon would block. */
const STOP_TIMEOUT_MS = 4_000;

/** Creates a cluster of containers on their own private network. */
export function createDockerCluster(options: DockerClusterOptions): Cluster {
  return new DockerCluster(options);
}

class DockerCluster extends ContainerCluster<DockerMember, DockerClusterOptions> {
  readonly driver = "docker";
  protected readonly controls: FaultControls;
  readonly #runId = randomUUID().replaceAll("-", "").slice(0, RUN_ID_CHARS);
  readonly #sites = new IoSites();
  #isForwarded = false;
  #reaper: Reaper | null = null;
  #starting: Promise<void> | null = null;

  constructor(options: DockerClusterOptions) {
    super(options);
    const { capabilities, partitionPorts = [], upgraded } = options;
    const partition = (grudge: Grudge) =>
      partitionLinks([...this.members.values()], grudge, partitionPorts);
    const table = upgraded
      ? DOCKER_FAULTS
      : { ...DOCKER_FAULTS, upgrade: "there is no version to upgrade to" };
    const targets = {
      ...this.nodeTargets(),
      links: () => ({ partition }),
      isCorrupted: (id: NodeId) => this.member(id).node.isCorrupted,
    };
    this.controls = faultControls(table, targets, capabilities);
  }

  async start(): Promise<void> {
    assert(!this.#starting && !this.isStopping, "a cluster can be started only once");
    this.#reaper = startReaper(this.#runId);
    this.#starting = this.#startNow();
    try {
      await this.#starting;
    } catch (thrown) {
      const wasStopped = this.isStopping;
      await this.stop();
      if (!wasStopped) throw thrown;
      throw new HarnessError("The cluster was stopped before it finished starting.", {
        cause: thrown,
      });
    }
  }

  ioSites(): readonly IoSite[] | null {
    return this.options.watchesIo ? this.#sites.all : null;
  }

  protected endpointOf(id: NodeId): PlacedEndpoint {
    const { program, upgraded } = this.options;
    const reached = ({ address, client, id }: DockerMember) =>
      reachedAt(this.addressOf(id, address), client.host, client.port);
    const member = this.member(id);
    const own = reached(member);
    return {
      ...own,
      isForwarded: this.#isForwarded,
      nodes: [...this.members.values()].map(reached),
      settings: (member.isUpgraded ? upgraded : program)?.settings ?? {},
      isListening: () => isListening(member.agent, member.address, [own.address.port]),
    };
  }

  /** Applies the run's baseline link conditions and starts all nodes in dependency order. */
  async #startNow(): Promise<void> {
    const resources = await createResources(this.options, this.#runId);
    this.#isForwarded = resources.network.route !== "address";
    for (const [id, pod] of resources.pods) this.#addMember(id, pod, resources);
    if (this.isStopping) this.#stopMembers();
    const starts: Promise<void>[] = [];
    try {
      await startInOrder(this.options.server ?? {}, this.nodes, (id) => {
        const { node, traffic } = this.member(id);
        // A kernel without a packet filter can still run the other faults.
        const skipsRules = this.options.capabilities?.partition && isPerfect(traffic.conditions);
        const start = skipsRules ? node.start() : traffic.change({}).then(() => node.start());
        starts.push(start);
        return start;
      });
      if (this.options.marksInitialData)
        await Promise.all([...this.members.values()].map(({ disk }) => disk.markInitialData()));
    } catch (thrown) {
      // No container may be created after the cleanup has begun.
      for (const { node } of this.members.values()) node.stop();
      await Promise.allSettled(starts);
      throw thrown;
    }
  }

  #addMember(id: NodeId, pod: Pod, resources: RunResources): void {
    const onLost = (how: string) => this.incidentLog.infrastructure(id, how, HEAL_HINT);
    const member = createMember(this.options, {
      ...this.nodeOptions(id),
      name: `faultline-${this.#runId}-${id}`,
      pod,
      peerPort: this.addressOf(id, "").peerPort,
      resources,
      sites: this.#sites,
      control: this.control,
      byzantine: this.byzantine,
      clientFaults: this.clientFaults,
      settingsOf: (incarnation) => this.settingsOf(id, incarnation),
      onLost,
    });
    this.members.set(id, member);
    void pod.agent.ended.then(() => {
      if (!this.isStopping) onLost(AGENT_LOST);
    });
  }

  #stopMembers(): void {
    for (const { agent, node } of this.members.values()) {
      node.stop();
      agent.close();
    }
  }

  protected async stopNow(): Promise<void> {
    this.sessions.closeAll();
    this.#stopMembers();
    const started = this.#starting?.catch(() => {}) ?? Promise.resolve();
    const isLate = await within(STOP_TIMEOUT_MS, started, () => true);
    this.#stopMembers();
    const saved = Promise.all([...this.members.values()].map(({ node }) => node.saveLogs()));
    await within(STOP_TIMEOUT_MS, saved, () => []);
    const removal = this.#remove().catch(() => false);
    const isGone = await within(STOP_TIMEOUT_MS, removal, () => false);
    // If removal did not finish, the reaper keeps trying in the background.
    const reaped = isGone && !isLate ? this.#reaper?.dismiss() : this.#reaper?.close();
    await within(STOP_TIMEOUT_MS, Promise.resolve(reaped), () => {});
  }

  /** @returns whether a second check confirms that nothing is left. */
  async #remove(): Promise<boolean> {
    const { docker } = this.options.daemon;
    const traces = await listRunObjects(docker, this.#runId);
    await Promise.all(traces.map((each) => removeRunObjects(docker, each)));
    return (await listRunObjects(docker, this.#runId)).length === 0;
  }
}
