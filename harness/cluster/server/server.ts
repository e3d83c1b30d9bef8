import type { NodeId } from "../../core/ids.ts";
import type { Software } from "../../software/software.ts";
import type { ByRole, ServerEndpoint, ServerNode } from "./endpoint.ts";
import type { Mock } from "./mock.ts";
import type { ServerClients } from "./server-client.ts";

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

/**
 * Admin operations, each sent to one node through the server's own API. Resolve when the operation is complete. Throw
 * `DefiniteFailure` if it had no effect. After any other error, its outcome is unknown. A result of false, or an HTTP
 * response with an error status, counts as such an error.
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

const START_MS = 10_000;

/** A node's startup timeout. It exceeds the readiness timeout, whose error message is more informative. */
export function initTimeoutMsOf(server: Pick<Server, "readyTimeoutMs" | "roles">): number {
  const roles = [server, ...Object.values(server.roles ?? {})];
  return START_MS + Math.max(...roles.map(({ readyTimeoutMs = START_MS }) => readyTimeoutMs));
}
