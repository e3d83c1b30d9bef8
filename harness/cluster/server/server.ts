import type { NodeId } from "../../core/ids.ts";
import type { Json } from "../../core/json.ts";

/** Where one node of a server listens. */
export interface ServerAddress {
  readonly name: NodeId;
  readonly host: string;
  /** The node's ports, keyed by the names in the server definition. */
  readonly ports: Readonly<Record<string, number>>;
  /** The client port, which is the first of `ports`. */
  readonly port: number;
  /** The second of `ports`, or the first if there is only one. */
  readonly peerPort: number;
}

/** The information needed to start a node. Its addresses are the ones that nodes use to reach each other. */
export interface ServerNode extends ServerAddress {
  /** All nodes, including this one. */
  readonly nodes: readonly ServerAddress[];
  /** A folder whose contents survive a restart. */
  readonly dataFolder: string;
  /** The run's settings, from `--set key=value`. */
  readonly settings: Readonly<Record<string, string>>;
}

/** The address at which Faultline reaches a node's client port. */
export interface ReachedNode {
  readonly name: NodeId;
  /** The address at which other nodes reach this node. */
  readonly address: ServerAddress;
  readonly host: string;
  readonly port: number;
  /** `http://<host>:<port>` */
  readonly url: string;
}

/** Passed to clients and probes: the node to connect to, plus the addresses of all nodes. */
export interface ServerEndpoint extends ReachedNode {
  readonly nodes: readonly ReachedNode[];
  readonly settings: ServerNode["settings"];
}

/** `["r", key, null]`, `["w", key, value]` or `["append", key, element]`, as in Maelstrom. */
export type MicroOperation = readonly [f: string, key: Json, value: Json];

/**
 * A client of one node, with one method for each request type that it supports. If a call throws or times out, its
 * outcome is unknown. To report that a call definitely had no effect, throw {@link DefiniteFailure} or any error with
 * `definite: true`.
 */
export interface ServerClient {
  /** Returns null or undefined if the key does not exist. */
  read?(key: string): Promise<Json | undefined>;
  write?(key: string, value: Json): Promise<unknown>;
  /**
   * Sets the value to `to` if it is currently `from`. Otherwise changes nothing and returns false.
   * @param createIfMissing also set the key if it does not exist.
   */
  cas?(key: string, from: Json, to: Json, createIfMissing: boolean): Promise<boolean>;
  /** Executes the operations as one transaction, and returns them with the values of the reads filled in. */
  txn?(operations: readonly MicroOperation[]): Promise<readonly MicroOperation[]>;
  /** Adds an element to a set, or a number to a counter. */
  add?(key: string, value: Json): Promise<unknown>;
  /** Adds an element to a queue. Resolve only once its delivery is guaranteed. */
  enqueue?(key: string, element: Json): Promise<unknown>;
  /** Removes and returns the next element of a queue, or null if the queue is empty. */
  dequeue?(key: string): Promise<Json>;
  /** Removes an element from a set. */
  remove?(key: string, element: Json): Promise<unknown>;
  /** Acquires a lock. If another client holds it, changes nothing and returns null. */
  acquire?(lock: string): Promise<LockGrant | null>;
  /** @param token the fencing token from `acquire`, or null if the lock has none. */
  release?(lock: string, token: number | null): Promise<unknown>;
  /**
   * Returns all changes to a key after revision `after`, up to the time of the call, as ordered `[revision, value]`
   * pairs. If `after` is null, returns only the current state. Returns null if those changes are no longer retained.
   */
  watch?(
    key: string,
    after: number | null,
  ): Promise<readonly (readonly [revision: number, value: Json])[] | null>;
  /** Called when the client's process is retired: after an operation times out, or at the end of the run. */
  close?(): void;
}

/** The result of acquiring a lock. */
export interface LockGrant {
  /** A fencing token, higher than that of every earlier holder, so a resource can reject them. Default: none. */
  readonly token?: number | undefined;
  /** The lease duration. Default: the client holds the lock until it releases it. */
  readonly leaseMs?: number | undefined;
}

/** With a class, its methods determine the supported requests. With `open`, read, write and cas are assumed. */
export type ServerClients =
  | (new (
      endpoint: ServerEndpoint,
    ) => ServerClient)
  | { readonly open: (endpoint: ServerEndpoint) => ServerClient | Promise<ServerClient> };

/** Admin operations, each sent to one node through the server's own API. An exception counts as a refusal. */
export interface ServerAdministration {
  /** The cluster's members, according to this node. */
  members(endpoint: ServerEndpoint): Promise<readonly NodeId[]>;
  /** Adds and removes members. Resolve when the change is complete. */
  changeMembers(
    endpoint: ServerEndpoint,
    change: { readonly add: readonly NodeId[]; readonly remove: readonly NodeId[] },
  ): Promise<unknown>;
  /** Requests that the leader transfer leadership to the member `to`. */
  readonly transferLeadership?:
    | ((endpoint: ServerEndpoint, to: NodeId) => Promise<unknown>)
    | undefined;
  /** Makes the node discard its old revisions or log entries. */
  readonly compaction?: ((endpoint: ServerEndpoint) => Promise<unknown>) | undefined;
  /** Makes the node rewrite its files to reclaim free space. */
  readonly defragmentation?: ((endpoint: ServerEndpoint) => Promise<unknown>) | undefined;
}

/** Nodes that Faultline does not create or remove: services of a Docker Compose project, or plain addresses. */
export type ExistingServer =
  | { readonly project: string; readonly services: readonly NodeId[] }
  | { readonly addresses: readonly string[] };

/** A third-party server: how to start a node, how to detect that it is ready, and how clients talk to it. */
export interface Server {
  readonly kind: "server";
  /** Use nodes that are already running. Default: start nodes from `command`, `packages` or `image`. */
  readonly existing?: ExistingServer | undefined;
  /** The server's Debian packages. `faultline doctor --fix` installs them, and Docker images are built from them. */
  readonly packages?: readonly string[] | undefined;
  /**
   * The conda-forge package that provides other versions of the server. The `version` setting then selects the version
   * to run, and the `upgrade` setting the version for the upgrade fault. Default: only one version is available.
   */
  readonly versionedPackage?: string | undefined;
  /** A program or file whose presence shows that the packages are installed. Default: the first word of `command`. */
  readonly program?: string | undefined;
  /** The npm packages that a bundled server's client needs. They are not installed with Faultline by default. */
  readonly clientPackages?: readonly string[] | undefined;
  /** A Docker image to use with `--on docker` instead of building one from `packages`. */
  readonly image?: string | undefined;
  /** The program and its arguments. If omitted, the server runs only `--on docker`, with the image's command. */
  readonly command?: ((node: ServerNode) => readonly string[]) | undefined;
  /** True if the image has its own command, so that `command` applies only to `--on local`. */
  readonly isImageWhole?: boolean | undefined;
  /** Use the host's network. Default: each node gets a network namespace if possible, to allow partitions. */
  readonly sharesNetwork?: boolean | undefined;
  /** Ports by name, client port first. Partitions block all of them. Nodes on a shared network get free ports. */
  readonly ports: Readonly<Record<string, number>>;
  /** The container path of data that must survive a restart. Default: no data is kept. */
  readonly dataFolder?: string | undefined;
  /** The size of a node's disk in containers. Default: 64. */
  readonly diskMegabytes?: number | undefined;
  /** Files to create before the first start: their contents, keyed by path relative to the data folder. */
  readonly files?: ((node: ServerNode) => Readonly<Record<string, string>>) | undefined;
  readonly env?: ((node: ServerNode) => Readonly<Record<string, string>>) | undefined;
  /** Returns true once the node can serve clients. Faultline retries if it returns false or throws. */
  readonly ready: (endpoint: ServerEndpoint & { readonly signal: AbortSignal }) => unknown;
  /** Default: 10 seconds. */
  readonly readyTimeoutMs?: number | undefined;
  /** Whether the node is the leader, so that faults can target leaders. Default: the leader is unknown. */
  readonly isLeader?: ((endpoint: ServerEndpoint) => boolean | Promise<boolean>) | undefined;
  /** Admin operations. Default: none, and membership is fixed for the whole run. */
  readonly administration?: ServerAdministration | undefined;
  readonly client: ServerClients;
}

/** Throw this from a client when the operation definitely had no effect. */
export class DefiniteFailure extends Error {
  readonly definite = true;

  constructor(message: string) {
    super(message);
    this.name = "DefiniteFailure";
  }
}

const START_MS = 10_000;

/** A node's startup timeout. It exceeds the readiness timeout, whose error message is more informative. */
export function initTimeoutMsOf({ readyTimeoutMs = START_MS }: Server): number {
  return START_MS + readyTimeoutMs;
}

/** Builds a node's address from its named ports. */
export function addressOf(
  name: NodeId,
  host: string,
  ports: ServerAddress["ports"],
): ServerAddress {
  const [port = 0, peerPort = port] = Object.values(ports);
  return { name, host, ports, port, peerPort };
}

/** Describes a node that Faultline reaches at `host` and `port`. */
export function reachedAt(address: ServerAddress, host: string, port: number): ReachedNode {
  return { name: address.name, address, host, port, url: `http://${host}:${port}` };
}
