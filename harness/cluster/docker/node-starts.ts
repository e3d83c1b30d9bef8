import { dirname } from "node:path";
import { assert } from "../../core/assert.ts";
import type { NodeId } from "../../core/ids.ts";
import { deriveSeed } from "../../core/random.ts";
import type { NodeSettings } from "../../node/node-settings.ts";
import { isListening } from "../network/link-probes.ts";
import { writeNodeCommand } from "../server/command-file.ts";
import { portsOf } from "../server/roles.ts";
import { addressOf, type PlacedEndpoint, reachedAt } from "../server/server.ts";
import type { FaultyClock } from "./clock/faulty-clock.ts";
import type { NodeContainerSpec } from "./node-container.ts";
import {
  CLIENT_PORT,
  type DockerClusterOptions,
  PEER_PORT,
  type ServerInImage,
  type ServerVersion,
} from "./options.ts";
import type { Pod } from "./pod.ts";
import { type RunResources, stderrFileOf } from "./run-resources.ts";
import { serverContainer } from "./server-container.ts";
import { DATA_FOLDER } from "./storage/node-disk.ts";

/** The configuration for each node's next start: image, files, settings and address. */
export class NodeStarts {
  readonly #options: DockerClusterOptions;
  readonly #runId: string;
  readonly #isByzantine: (node: NodeId) => boolean;
  readonly #upgraded = new Set<NodeId>();

  constructor(
    options: DockerClusterOptions,
    runId: string,
    isByzantine: (node: NodeId) => boolean,
  ) {
    this.#options = options;
    this.#runId = runId;
    this.#isByzantine = isByzantine;
  }

  /** Makes all later starts of the node use the upgraded version. */
  upgrade(id: NodeId): void {
    this.#upgraded.add(id);
  }

  /** The addresses at which the controller reaches this node and its peers. */
  endpointOf(id: NodeId, server: ServerInImage, { network, pods }: RunResources): PlacedEndpoint {
    const nodes = [...pods].map(([name, { client }]) => {
      const address = addressOf(name, network.addresses.get(name) ?? "", portsOf(server, name));
      return reachedAt(address, client.host, client.port);
    });
    const own = nodes.find(({ name }) => name === id);
    const pod = pods.get(id);
    assert(own !== undefined && pod !== undefined, () => `${id} has a pod`);
    return {
      ...own,
      nodes,
      settings: this.#versionOf(id, server).settings,
      isListening: () => isListening(pod.agent, pod.address, [own.address.port]),
    };
  }

  containerSpec(
    id: NodeId,
    pod: Pod,
    resources: RunResources,
    clock: FaultyClock | null,
    incarnation: number,
  ): NodeContainerSpec {
    const { daemon, image, entry, server } = this.#options;
    const { labels, disks, network } = resources;
    const { mount } = disks.of(id);
    const common = {
      docker: daemon.docker,
      node: id,
      labels,
      name: `faultline-${this.#runId}-${id}`,
      netContainerId: pod.containerId,
      stderrFile: stderrFileOf(this.#options, id),
    };
    if (server) {
      const { addresses } = network;
      const place = { id, addresses, disk: mount, bugs: this.#options.program?.bugs ?? [] };
      const made = serverContainer(this.#versionOf(id, server), place);
      writeNodeCommand(dirname(common.stderrFile), { command: made.command, image: made.image });
      // After the first start, the files belong to the server and must not be overwritten.
      const files = incarnation === 1 ? made.files : [];
      return { ...common, ...made, files, onFiles: () => disks.of(id).sync() };
    }
    return {
      ...common,
      image,
      program: { entry, settings: this.#nodeSettings(id, resources, incarnation) },
      command: null,
      files: [],
      logs: [],
      mounts: [mount, ...(clock ? [clock.mount] : [])],
      env: clock?.env ?? [],
    };
  }

  /** The version that the node runs on its next start. */
  #versionOf(id: NodeId, server: ServerInImage): ServerVersion {
    const { program, upgraded } = this.#options;
    if (upgraded && this.#upgraded.has(id)) return upgraded;
    return { server, settings: program?.settings ?? {} };
  }

  #nodeSettings(id: NodeId, { network }: RunResources, incarnation: number): NodeSettings {
    const { program, seed } = this.#options;
    return {
      bugs: program?.bugs ?? [],
      settings: program?.settings ?? {},
      dataFolder: DATA_FOLDER,
      seed: deriveSeed(seed, "node", id, incarnation),
      clock: { offsetMs: 0, driftPpm: 0 },
      diskFull: false,
      ...(this.#isByzantine(id) && { isByzantine: true }),
      tcp: {
        peerPort: PEER_PORT,
        clientPort: CLIENT_PORT,
        hosts: Object.fromEntries(network.addresses),
      },
    };
  }
}
