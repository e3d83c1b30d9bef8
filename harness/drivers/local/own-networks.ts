import type { Grudge, LinkConditions, ProcessState, Verification } from "../../cluster/cluster.ts";
import { assert } from "../../core/assert.ts";
import type { NodeId } from "../../core/ids.ts";
import { type Namespaces, openNamespaces } from "../network/namespaces.ts";
import { type Partitionable, partitionLinks } from "../network/partition.ts";
import { Traffic } from "../network/traffic.ts";
import type { Command } from "./launch.ts";

/** The ports of nodes that connect to each other directly instead of through the router. */
export interface ListeningPorts {
  /** The ports that a partition blocks. */
  readonly blockedPorts: readonly number[];
  /** The port for connections from other nodes. */
  readonly peerPort: number;
}

export interface OwnNetworksOptions extends ListeningPorts {
  readonly nodes: readonly NodeId[];
  readonly linkConditions: LinkConditions;
  readonly stateOf: (node: NodeId) => ProcessState;
}

/** One network namespace per node. It outlives the node's processes, so a partition survives a restart. */
export class OwnNetworks {
  readonly #options: OwnNetworksOptions;
  readonly #namespaces: Namespaces;
  readonly #members: readonly Partitionable[];

  /** @throws HarnessError like {@link openNamespaces}. */
  static async open(options: OwnNetworksOptions): Promise<OwnNetworks> {
    const namespaces = await openNamespaces(options);
    const networks = new OwnNetworks(options, namespaces);
    await Promise.all(networks.#members.map(({ traffic }) => traffic.change({})));
    return networks;
  }

  private constructor(options: OwnNetworksOptions, namespaces: Namespaces) {
    this.#options = options;
    this.#namespaces = namespaces;
    this.#members = options.nodes.map((id) => this.#create(id));
  }

  /** Wraps a command so that it runs in this node's network namespace. */
  entered(node: NodeId, command: Command): Command {
    const [file = "", ...enter] = this.#namespaces.all.get(node)?.enter ?? [];
    return { ...command, file, args: [...enter, command.file, ...command.args] };
  }

  partition(grudge: Grudge): Promise<Verification> {
    return partitionLinks(this.#members, grudge, this.#options.blockedPorts);
  }

  trafficOf(node: NodeId): Traffic {
    const member = this.#members.find(({ id }) => id === node);
    assert(member !== undefined, () => `'${node}' has no network namespace`);
    return member.traffic;
  }

  close(): Promise<void> {
    return this.#namespaces.close();
  }

  #create(id: NodeId): Partitionable {
    const { stateOf } = this.#options;
    const own = this.#namespaces.all.get(id);
    assert(own !== undefined, () => `${id} has a namespace`);
    const { address, agent } = own;
    const peers = [...this.#namespaces.all.values()]
      .filter((other) => other !== own)
      .map((peer) => peer.address);
    const traffic = new Traffic({ ...this.#options, agent, peers });
    return {
      id,
      address,
      agent,
      traffic,
      node: {
        get state() {
          return stateOf(id);
        },
      },
    };
  }
}
