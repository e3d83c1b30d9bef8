import type { MongoClient } from "mongodb";
import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ReachedNode, ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import { DefiniteFailure } from "../../../harness/cluster/server/server-client.ts";
import { messageOf } from "../../../harness/core/errors.ts";
import { topologyOf } from "./topology.ts";

/** Shorter than the client's request timeout. */
export const TIMEOUT_MS = 800;
/** For admin operations, and statements on a whole table. */
export const LONG_TIMEOUT_MS = 20_000;

export const DATABASE = "faultline";
export const COLLECTION = "kv";

/** Connects directly to this node, regardless of its role. */
async function connectTo(
  { host, port }: ReachedNode,
  timeoutMs = TIMEOUT_MS,
): Promise<MongoClient> {
  const { MongoClient: Client } =
    await clientHost.importPackage<typeof import("mongodb")>("mongodb");
  // Slow work also gets longer to connect, or it would never start on a busy node.
  const connectMs = Math.max(TIMEOUT_MS, timeoutMs / 5);
  const client = new Client(`mongodb://${host}:${port}`, {
    directConnection: true,
    retryReads: false,
    retryWrites: false,
    connectTimeoutMS: connectMs,
    serverSelectionTimeoutMS: connectMs,
    socketTimeoutMS: timeoutMs,
  });
  return client.connect();
}

/** Calls `work` with a dedicated connection to the node, and closes the connection afterwards. */
export async function withClient<T>(
  node: ReachedNode,
  work: (client: MongoClient) => Promise<T>,
  timeoutMs = TIMEOUT_MS,
): Promise<T> {
  const client = await connectTo(node, timeoutMs);
  return work(client).finally(() => client.close());
}

/** Like {@link withClient}, for slow work on the router or the primary. */
export async function withPrimary<T>(
  endpoint: ServerEndpoint,
  work: (client: MongoClient) => Promise<T>,
): Promise<T> {
  const client = await connectToPrimary(endpoint, LONG_TIMEOUT_MS);
  return work(client).finally(() => client.close());
}

/** The name of a node in its replica set. */
export function hostOf({ address: { host, port } }: ReachedNode): string {
  return `${host}:${port}`;
}

export interface Role {
  readonly isWritablePrimary: boolean;
  readonly secondary: boolean;
  /** The primary's `host:port` inside the cluster, or null if the node knows no primary. */
  readonly primary: string | null;
  /** The members. Empty if the node is not one of them. */
  readonly hosts: readonly string[];
}

export async function roleOf(client: MongoClient): Promise<Role> {
  // `hello` replaces this command, but early releases of 4.2 lack it.
  const reply = await client.db("admin").command({ isMaster: 1 });
  const { hosts = [], ismaster = false, primary = null, secondary = false } = reply;
  return { isWritablePrimary: ismaster, primary, secondary, hosts };
}

/** One client's connections. They outlast errors, because a storm of new connections keeps a busy cluster from recovering. */
export class Connections {
  readonly #open = new Map<string, Promise<MongoClient>>();
  readonly #timeoutMs: number;

  constructor(timeoutMs = TIMEOUT_MS) {
    this.#timeoutMs = timeoutMs;
  }

  /**
   * The router, or else the primary that this node reports, so a client stays on its node's side of a partition.
   * @throws DefiniteFailure if that node does not answer, or if there is none.
   */
  async toPrimary(endpoint: ServerEndpoint): Promise<MongoClient> {
    const { router } = topologyOf(endpoint);
    const { client, isWritablePrimary, primary } = await this.#greet(router ?? endpoint);
    if (router || isWritablePrimary) return client;
    const node = endpoint.nodes.find((it) => hostOf(it) === primary);
    if (node === undefined) throw new DefiniteFailure("there is no primary");
    return (await this.#greet(node)).client;
  }

  close(except?: MongoClient): void {
    for (const opened of this.#open.values())
      opened.then((it) => (it === except ? undefined : it.close())).catch(() => {});
    this.#open.clear();
  }

  async #greet(node: ReachedNode): Promise<Role & { readonly client: MongoClient }> {
    const address = `${node.host}:${node.port}`;
    const opened = this.#open.get(address) ?? connectTo(node, this.#timeoutMs);
    this.#open.set(address, opened);
    opened.catch(() => this.#open.delete(address));
    try {
      const client = await opened;
      return { ...(await roleOf(client)), client };
    } catch (thrown) {
      throw new DefiniteFailure(messageOf(thrown), { served: false });
    }
  }
}

/** A dedicated connection to the router or the primary, which the caller must close. */
export async function connectToPrimary(
  endpoint: ServerEndpoint,
  timeoutMs = TIMEOUT_MS,
): Promise<MongoClient> {
  const connections = new Connections(timeoutMs);
  let primary: MongoClient | undefined;
  try {
    primary = await connections.toPrimary(endpoint);
    return primary;
  } finally {
    connections.close(primary);
  }
}
