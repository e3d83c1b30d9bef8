import type { NodeId } from "../core/ids.ts";
import type { Json } from "../core/json.ts";

/** Where one node of a server listens. */
export interface ServerAddress {
  readonly name: NodeId;
  readonly host: string;
  /** By the names that the server gives them. */
  readonly ports: Readonly<Record<string, number>>;
  /** For clients: the first of its ports. */
  readonly port: number;
  /** The second one, or the first where there is no other. */
  readonly peerPort: number;
}

/** What a node is told before it starts. Addresses are those by which nodes reach each other. */
export interface ServerNode extends ServerAddress {
  /** All nodes, this one among them. */
  readonly nodes: readonly ServerAddress[];
  /** What it leaves here is there again after a restart. */
  readonly dataFolder: string;
  /** What the run sets: `--set key=value`. */
  readonly settings: Readonly<Record<string, string>>;
}

/** Where Faultline reaches the clients' port of a node. */
export interface ReachedNode {
  readonly name: NodeId;
  /** Where other nodes reach it. */
  readonly address: ServerAddress;
  readonly host: string;
  readonly port: number;
  /** `http://<host>:<port>` */
  readonly url: string;
}

/** What clients and probes are told: one node, and where the others are. */
export interface ServerEndpoint extends ReachedNode {
  readonly nodes: readonly ReachedNode[];
  readonly settings: ServerNode["settings"];
}

/** `["r", key, null]`, `["w", key, value]` or `["append", key, element]`, as Maelstrom has them. */
export type MicroOperation = readonly [f: string, key: Json, value: Json];

/**
 * One client of one node: a method for each request of Maelstrom's protocol that it understands. A call that throws may or
 * may not have been carried out, unless what it throws is marked `definite: true`, as {@link DefiniteFailure} is. A call that
 * takes too long is given up, and counts as one that threw.
 */
export interface ServerClient {
  /** Null, or undefined: there is no such key. */
  read?(key: string): Promise<Json | undefined>;
  write?(key: string, value: Json): Promise<unknown>;
  /**
   * Sets the value if it is `from`. False: it was not, and nothing was changed.
   *
   * @param createIfMissing a key that does not exist is to be set as well.
   */
  cas?(key: string, from: Json, to: Json, createIfMissing: boolean): Promise<boolean>;
  /** The same operations with what they have read, carried out as one. */
  txn?(operations: readonly MicroOperation[]): Promise<readonly MicroOperation[]>;
  /** Adds an element to a set, or a number to a counter. */
  add?(key: string, value: Json): Promise<unknown>;
  /** Puts an element into a queue; done when it is sure to come out. */
  enqueue?(key: string, element: Json): Promise<unknown>;
  /** Takes the next element out of a queue. Null: there is none. */
  dequeue?(key: string): Promise<Json>;
  /** Takes an element out of a set. */
  remove?(key: string, element: Json): Promise<unknown>;
  /** Null: somebody else holds the lock, and nothing was changed. */
  acquire?(lock: string): Promise<LockGrant | null>;
  /** @param token the one that came with the lock; null: none did. */
  release?(lock: string, token: number | null): Promise<unknown>;
  /**
   * All changes of a key that came after revision `after` and until it was asked, as `[revision, value]`, in order. Null: only
   * how things are now. What it gives is null where changes after `after` are kept no more.
   */
  watch?(
    key: string,
    after: number | null,
  ): Promise<readonly (readonly [revision: number, value: Json])[] | null>;
  /** When its process is over: after an operation without an answer, or with the run. */
  close?(): void;
}

/** What comes with a lock. */
export interface LockGrant {
  /** Higher than those of all earlier holders, so that what the lock guards can turn them away. Left out: it has none. */
  readonly token?: number | undefined;
  /** Left out: the client keeps the lock until it gives it back. */
  readonly leaseMs?: number | undefined;
}

/** A class tells by its methods what may be asked, before anything starts; of what `open` gives, reads, writes and cas are expected. */
export type ServerClients =
  | (new (
      endpoint: ServerEndpoint,
    ) => ServerClient)
  | { readonly open: (endpoint: ServerEndpoint) => ServerClient | Promise<ServerClient> };

/** What people do to a server that is well: it is asked of one node, in the server's own words. What throws counts as refused. */
export interface ServerAdministration {
  /** The nodes that belong to it, by the account of this one. */
  members(endpoint: ServerEndpoint): Promise<readonly NodeId[]>;
  /** Takes nodes in and sends others away; done when it resolves. */
  changeMembers(
    endpoint: ServerEndpoint,
    change: { readonly add: readonly NodeId[]; readonly remove: readonly NodeId[] },
  ): Promise<unknown>;
  /** Asks the leader to make way for another member. */
  readonly handOver?: ((endpoint: ServerEndpoint, to: NodeId) => Promise<unknown>) | undefined;
  /** Has the node throw away what it keeps of the past. */
  readonly compaction?: ((endpoint: ServerEndpoint) => Promise<unknown>) | undefined;
  /** Has the node write its files anew, without gaps. */
  readonly defragmentation?: ((endpoint: ServerEndpoint) => Promise<unknown>) | undefined;
}

/** Nodes that are there already, and stay: services of a Docker Compose project, or places where somebody answers. */
export type ExistingServer =
  | { readonly project: string; readonly services: readonly NodeId[] }
  | { readonly addresses: readonly string[] };

/** Somebody's server: how a node is started, when it is ready, and how clients speak to it. */
export interface Server {
  readonly kind: "server";
  /** Where its nodes are not started, but found. Left out: `command`, `packages` or `image` say how they are started. */
  readonly existing?: ExistingServer | undefined;
  /** Debian's packages that it comes in: `faultline doctor --fix` installs them, and images for `--on docker` are built of them. */
  readonly packages?: readonly string[] | undefined;
  /**
   * By which name conda-forge has other versions of it. Its settings `version`, and `upgrade` for the fault of that name, then say
   * in which it runs. Left out: there is one.
   */
  readonly versionedPackage?: string | undefined;
  /** By which program, or file, one knows that they are installed. Left out: by the one that `command` begins with. */
  readonly program?: string | undefined;
  /** Packages of npm that its client needs, for built-in servers: they come with Faultline only where somebody asks for them. */
  readonly clientPackages?: readonly string[] | undefined;
  /** For `--on docker`, instead of packages: an image on the engine. */
  readonly image?: string | undefined;
  /** A program and its arguments. Left out: only `--on docker`, with the command of the image. */
  readonly command?: ((node: ServerNode) => readonly string[]) | undefined;
  /** Whether the image has a command of its own, so that `command` is for `--on local` alone. */
  readonly isImageWhole?: boolean | undefined;
  /**
   * Whether its processes need the network of this machine. Left out: each node has one of its own, where that is possible, so
   * that nodes can be cut off from each other.
   */
  readonly sharesNetwork?: boolean | undefined;
  /** By name; child processes that share a network get free ones. The first is for clients, and partitions cut all. */
  readonly ports: Readonly<Record<string, number>>;
  /** Where its container keeps what must outlive it; left out: nothing is kept. */
  readonly dataFolder?: string | undefined;
  /** Of a node's disk in containers. Default: 64. */
  readonly diskMegabytes?: number | undefined;
  /** What stands in the data folder before the first start, by path in it. */
  readonly files?: ((node: ServerNode) => Readonly<Record<string, string>>) | undefined;
  readonly env?: ((node: ServerNode) => Readonly<Record<string, string>>) | undefined;
  /** True as soon as the node serves clients. It is asked again when it says false or throws. */
  readonly ready: (endpoint: ServerEndpoint & { readonly signal: AbortSignal }) => unknown;
  /** Default: 10 seconds. */
  readonly readyTimeoutMs?: number | undefined;
  /** Whether the node leads the others, so that faults can aim at leaders. Left out: nobody knows. */
  readonly leads?: ((endpoint: ServerEndpoint) => boolean | Promise<boolean>) | undefined;
  /** Left out: its members are the same from start to end. */
  readonly administration?: ServerAdministration | undefined;
  readonly client: ServerClients;
}

/** Thrown by a client that knows for certain that nothing was changed. */
export class DefiniteFailure extends Error {
  readonly definite = true;

  constructor(message: string) {
    super(message);
    this.name = "DefiniteFailure";
  }
}

const START_MS = 10_000;

/** How long a node may take to start: longer than its probe, which says more when it gives up. */
export function initTimeoutMsOf({ readyTimeoutMs = START_MS }: Server): number {
  return START_MS + readyTimeoutMs;
}

/** The address of a node whose ports are these. */
export function addressOf(
  name: NodeId,
  host: string,
  ports: ServerAddress["ports"],
): ServerAddress {
  const [port = 0, peerPort = port] = Object.values(ports);
  return { name, host, ports, port, peerPort };
}

/** A node as Faultline reaches it. */
export function reachedAt(address: ServerAddress, host: string, port: number): ReachedNode {
  return { name: address.name, address, host, port, url: `http://${host}:${port}` };
}
