import type { RowResult, RowStatement } from "../../core/history/row-statements.ts";
import type { WatchListener, WatchStream } from "../../core/history/watch-stream.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Load } from "../../core/plans/load.ts";
import type { Json } from "../../core/values/json.ts";
import type { Software } from "../../software/software.ts";
import type { Mock } from "./mock.ts";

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

/** The nodes of each role. A system without named roles has none. */
export type ByRole<Name extends string, Node> = Readonly<Record<Name, readonly [Node, ...Node[]]>>;

/** The information needed to start a node. Its addresses are the ones that nodes use to reach each other. */
export interface ServerNode<RoleName extends string = string, Setting extends string = string>
  extends ServerAddress {
  /** The nodes of this node's role, including this node. Without roles: all nodes. */
  readonly nodes: readonly ServerAddress[];
  readonly roles: ByRole<RoleName, ServerAddress>;
  /** A folder whose contents survive a restart. */
  readonly dataFolder: string;
  /** The folder of the version that `doctor` installed, with `bin` or `lib`. Containers have it too. */
  readonly installFolder?: string | undefined;
  /** The settings from `--set key=value`, and the defaults of the others. */
  readonly settings: Readonly<Record<Setting, string>>;
  /** The names of the planted bugs that `--bug` enabled. */
  readonly bugs: readonly string[];
}

/** A node as its driver describes it: `nodes` has the nodes of all roles, and `settings` has no defaults. */
export type PlacedNode = Omit<ServerNode, "roles">;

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

/** Passed to clients and probes: the node to connect to, plus the addresses of the other nodes. */
export interface ServerEndpoint<RoleName extends string = string, Setting extends string = string>
  extends ReachedNode {
  /** The nodes of this node's role, including this node. Without roles: all nodes. */
  readonly nodes: readonly ReachedNode[];
  readonly roles: ByRole<RoleName, ReachedNode>;
  readonly settings: Readonly<Record<Setting, string>>;
  /** The name of the run's workload. Only clients receive it. */
  readonly workload?: string;
  /** The shape of this client's load. List the parts that your client honors in `loadShapes`. */
  readonly load?: Load;
  /** In containers: whether the node itself accepts connections. Docker accepts them on a published port regardless. */
  readonly isListening?: () => Promise<boolean>;
}

/** An endpoint as its driver describes it; see {@link PlacedNode}. */
export type PlacedEndpoint = Omit<ServerEndpoint, "roles"> & {
  /** The nodes' own addresses are out of reach, and their client ports are forwarded to loopback. */
  readonly isForwarded?: boolean;
};

/** What the `setup` and `recover` hooks receive. */
export interface ServerCluster<RoleName extends string = string, Setting extends string = string> {
  /** All nodes. In the hook of a role: the nodes of that role. */
  readonly nodes: readonly ServerEndpoint<RoleName>[];
  readonly roles: ByRole<RoleName, ServerEndpoint<RoleName>>;
  readonly settings: Readonly<Record<Setting, string>>;
  /** Aborted when the hook times out or the run ends. */
  readonly signal: AbortSignal;
  /**
   * Stops a node if it is running, starts it again on its data, and waits for it to be ready, or for its timeout.
   * @param options.env additional environment variables for this one start.
   */
  restart(
    node: NodeId,
    options?: { readonly env?: Readonly<Record<string, string>> },
  ): Promise<void>;
}

export type ServerHook = (cluster: ServerCluster) => unknown;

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
  /** Deletes the key, if it exists. A result of true or false says whether it did, and is checked. */
  delete?(key: string): Promise<unknown>;
  /** Writes the value if the key does not exist. Otherwise changes nothing and returns false. */
  create?(key: string, value: Json): Promise<boolean>;
  /** Returns all keys that start with the prefix, with their values. */
  scan?(prefix: string): Promise<Readonly<Record<string, Json>>>;
  /** Executes the operations as one transaction, and returns them with the values of the reads filled in. */
  txn?(operations: readonly MicroOperation[]): Promise<readonly MicroOperation[]>;
  /** Executes the statements as one transaction, and returns one result for each. */
  rows?(statements: readonly RowStatement[]): Promise<readonly RowResult[]>;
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
  /**
   * Writes all keys at one revision. A null value deletes. `missing` lists the keys to delete that did not exist.
   * @param times how often to send the write, concurrently. It only adds load, so a client may ignore it.
   */
  writeBatch?(
    batch: readonly (readonly [key: string, value: string | null])[],
    times: number,
  ): Promise<{ readonly revision: number; readonly missing: readonly string[] }>;
  /** Discards the revisions before `revision`. */
  compact?(revision: number): Promise<unknown>;
  openWatchStream?(listener: WatchListener): WatchStream | Promise<WatchStream>;
  /**
   * For `--audit`: returns this node's own copy of each key, without asking another node. A value is as for `read`, or
   * false if the node is not meant to store the key.
   */
  readReplica?(keys: readonly string[]): Promise<readonly (Json | undefined)[]>;
  /**
   * For guarantees that depend on a token, such as the last position that a session has seen. The `sessions` workload
   * opens a client for each node, and passes the token between them by calling this before and after each request.
   * @param seen the session's latest token, or null.
   * @returns the later of that token and the client's own.
   */
  sessionToken?(seen: Json): Json;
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

/**
 * Admin operations, each sent to one node through the server's own API. Resolve when the operation is complete. Throw
 * `DefiniteFailure` if it had no effect. After any other error, its outcome is unknown.
 */
export interface ServerAdministration {
  /** The names of the cluster's members, according to this node. */
  readonly members?: ((endpoint: ServerEndpoint) => Promise<readonly NodeId[]>) | undefined;
  /**
   * Adds and removes members. Needs `members` and `isLeader`. If the server chooses the nodes itself, resolve to
   * `{ chosenMembers }`, the names of all members after the change.
   */
  readonly changeMembers?:
    | ((endpoint: ServerEndpoint, change: MembershipChange) => Promise<unknown>)
    | undefined;
  /** Asks the leader to transfer leadership to the member `to`. Any other successor counts too. */
  readonly transferLeadership?:
    | ((endpoint: ServerEndpoint, to: NodeId) => Promise<unknown>)
    | undefined;
  /** The operations of the `maintenance` fault. */
  readonly maintenance?: MaintenanceTable | undefined;
  /** Makes the node discard its old revisions or log entries. */
  readonly compaction?: ((endpoint: ServerEndpoint) => Promise<unknown>) | undefined;
  /** Makes the node rewrite its files to reclaim free space. */
  readonly defragmentation?: ((endpoint: ServerEndpoint) => Promise<unknown>) | undefined;
}

/** The names of the nodes to add to the cluster, and to remove from it. Their processes keep running. */
export interface MembershipChange {
  readonly add: readonly NodeId[];
  readonly remove: readonly NodeId[];
}

/** Operations that should be safe under load, by name. A function is short for `{ run }`. */
export type MaintenanceTable = Readonly<
  Record<string, MaintenanceOperation | MaintenanceOperation["run"]>
>;

/** An entry of `administration.maintenance`. */
export interface MaintenanceOperation {
  /** Runs the operation on a node, within 20 seconds. If it resolves to a string, reports show that text. */
  readonly run: (endpoint: ServerEndpoint) => unknown;
  /** Limits the operation to a leader, or to one node at a time. Default: the fault's target decides. */
  readonly on?: "leader" | "one" | undefined;
  /** Whether the operation exists with these settings and this number of nodes. Default: always. */
  readonly when?:
    | ((settings: ServerEndpoint["settings"], nodeCount: number) => boolean)
    | undefined;
}

/** Pods that are already running in a Kubernetes cluster. */
export interface KubernetesWorkloads {
  /** A context of your kubeconfig. Faultline never uses the current context. */
  readonly context: string;
  readonly namespace: string;
  /** The label selector of each role's pods, such as `{ api: "app=api" }`. */
  readonly roles: Readonly<Record<string, string>>;
}

/** Nodes that Faultline does not create: services of a Docker Compose project, Kubernetes pods, or plain addresses. */
export type ExistingServer =
  | { readonly kubernetes: KubernetesWorkloads }
  | { readonly project: string; readonly services: readonly NodeId[] }
  | { readonly addresses: readonly string[] };

/**
 * A third-party server. The fields of {@link Role} describe its only role or, with `roles`, the first role that has a
 * client. Use `roleOf` in `roles.ts` for anything that concerns one node.
 */
export interface Server extends Role {
  readonly kind: "server";
  /** The named roles, in dependency order. Default: all nodes are alike, and are named n1, n2, ... */
  readonly roles?: Readonly<Record<string, Role>> | undefined;
  /** The roles that run to their end before their dependents start, in dependency order. They are not nodes of the cluster. */
  readonly onceRoles?: Readonly<Record<string, Role>> | undefined;
  /** Use nodes that are already running. Default: start nodes from `command`, `packages` or `image`. */
  readonly existing?: ExistingServer | undefined;
  /** Use the host's network. Default: each node gets a network namespace if possible, to allow partitions. */
  readonly sharesNetwork?: boolean | undefined;
  /** The working directory of local nodes. Default: this process's, or the data folder for a bundled server. */
  readonly folder?: string | undefined;
  /** Whether the probes record endpoints for this process, so that other processes must not load their own copy. */
  readonly isTracked?: boolean | undefined;
}

/** One kind of node: how to start it, how to detect that it is ready, and how clients talk to it. */
export interface Role extends Software {
  /** The number of nodes of a named role. Default: 1. */
  readonly count?: ((settings: ServerNode["settings"]) => number) | undefined;
  /** The roles whose nodes must be ready before a node of this role starts. */
  readonly dependsOn?: readonly string[] | undefined;
  /** The role's service in an existing Docker Compose project. Default: the role's name. */
  readonly service?: string | undefined;
  /** Set if `system.role(settings)` made this role. Its nodes get these settings instead of the run's. */
  readonly origin?:
    | {
        readonly system: string;
        readonly settings: ServerNode["settings"];
        /** The number of nodes on real drivers, unless the role has a `count`. */
        readonly count?: number | undefined;
      }
    | undefined;
  /** Set if `mockService` made this role. */
  readonly mock?: Mock | undefined;
  readonly defaultSettings?: ServerNode["settings"] | undefined;
  /** The npm packages that a bundled server's client needs. They are not installed with Faultline by default. */
  readonly clientPackages?: readonly string[] | undefined;
  /** The program and its arguments. If omitted, the server runs only `--on docker`, with the image's command. */
  readonly command?: ((node: ServerNode) => readonly string[]) | undefined;
  /** True if the image has its own command, so that `command` applies only to `--on local`. */
  readonly isImageWhole?: boolean | undefined;
  /**
   * Ports by name, client port first. Empty for a worker. Nodes on a shared network get
   * free ports.
   */
  readonly ports: Readonly<Record<string, number>>;
  /** Set if nodes have different ports. `ports` then has those of the first node. */
  readonly portsAt?: ((index: number) => Role["ports"]) | undefined;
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
  /** The run's `version` setting is meant for another role. */
  readonly keepsVersion?: boolean | undefined;
  /** Returns a text with the version that a ready node states. */
  readonly runningVersion?:
    | ((endpoint: ServerEndpoint) => Promise<string | undefined> | string | undefined)
    | undefined;
  /** Admin operations. Default: none, and membership is fixed for the whole run. */
  readonly administration?: ServerAdministration | undefined;
  /** Default: no client connects to these nodes. */
  readonly client?: ServerClients | undefined;
  /** Log files to copy to the run folder. A relative path starts in the data folder. */
  readonly logs?: readonly string[] | undefined;
  /** Whether a node that exits is started again, as a supervisor would. Default: an exit is an incident. */
  readonly restartOnExit?: boolean | undefined;
  /** The time between SIGTERM and SIGKILL. Default: that of the plan, or else of the driver. */
  readonly gracePeriodMs?: number | undefined;
  /** Called once, when the nodes are ready. On a {@link Server}, this is the hook of the whole system. */
  readonly setup?: ServerHook | undefined;
  /** Awaited after the role's nodes have started, and before the roles that depend on it start. */
  readonly beforeDependents?: (() => Promise<void>) | undefined;
  /** Awaited before the first start of each of the role's nodes, after the nodes that it depends on have started. */
  readonly beforeStart?: (() => Promise<void>) | undefined;
  /** Called if the nodes do not serve clients after all faults are healed. */
  readonly recover?: ServerHook | undefined;
}

/** Throw this from a client when the operation definitely had no effect. */
export class DefiniteFailure extends Error {
  readonly definite = true;
  /**
   * True if the system works and rejected the request because of its data, such as an item that is sold out. False if
   * the system was unavailable. Default: unknown, so the failure shows neither that it recovered nor that it did not.
   */
  readonly served: boolean | undefined;
  /**
   * Set this if the node is not the leader: to the leader's name, address or URL, or to null if that is unknown.
   * Faultline then resends the request. Default: null if the message says "not the leader".
   */
  readonly leader: string | null | undefined;

  constructor(message: string, options?: Partial<Pick<DefiniteFailure, "leader" | "served">>) {
    super(message);
    this.leader = options?.leader;
    this.served = options?.served;
    this.name = "DefiniteFailure";
  }
}

const START_MS = 10_000;

/** A node's startup timeout. It exceeds the readiness timeout, whose error message is more informative. */
export function initTimeoutMsOf(server: Pick<Server, "readyTimeoutMs" | "roles">): number {
  const roles = [server, ...Object.values(server.roles ?? {})];
  return START_MS + Math.max(...roles.map(({ readyTimeoutMs = START_MS }) => readyTimeoutMs));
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
