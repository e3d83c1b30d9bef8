import type { ServerEndpoint, ServerNode } from "../cluster/server/endpoint.ts";
import type {
  KubernetesWorkloads,
  Role,
  ServerAdministration,
  ServerCluster,
} from "../cluster/server/server.ts";
import type { ServerClient } from "../cluster/server/server-client.ts";
import type { OldConfigurationOptions } from "../compat/old-names.ts";
import type { AcceptedFaultName } from "../core/faults/fault-types.ts";
import type { Duration } from "../core/time/duration.ts";
import type { ClaimedModel } from "../core/verdicts/consistency.ts";
import type { MethodsOf, SettingNames, WorkloadFor, WorkloadName } from "./checked-names.ts";
import type { Configuration, PlantedBug, RunDefaults, Setting, Settings } from "./system.ts";

/**
 * A client of one node, with a method for each request that it supports. Built-in workloads call the methods of {@link
 * ServerClient}. Your own workloads can call others.
 */
export type ClientOf<Methods> = Methods & {
  readonly [Name in keyof Methods & keyof ServerClient]?:
    | ServerClient[Name]
    | ((argument: never) => Promise<unknown>);
};

type Awaitable<Value> = Value | Promise<Value>;
type Strings = Readonly<Record<string, string>>;
type Ports = Readonly<Record<string, number>>;

/** Describes one kind of node: how to start it, and how clients talk to it. Times are in seconds. */
export interface NodeDefinition<
  Methods extends object = object,
  Name extends string = string,
  Key extends string = string,
> {
  /** The number of nodes. Default: 1 for a role. Without roles, the default is 5, and `--node-count` overrides it. */
  readonly count?: number | ((settings: Settings) => number);
  /** The program and its arguments, started in the folder of the configuration file or the working directory. */
  readonly command?: readonly string[] | ((node: ServerNode<Name, Key>) => readonly string[]);
  /** For the docker driver: an image that the Docker daemon already has. It runs with its own command. */
  readonly image?: string;
  /** Run `command` in the container, instead of the image's own command. */
  readonly commandInImage?: boolean;
  /** Debian packages. The docker driver builds an image from them. The local driver needs them installed. */
  readonly packages?: readonly string[];
  /**
   * A conda-forge package that provides the program, such as `valkey-server=9.1.0`. Without a version, it is used only
   * when the `version` or `upgrade` setting selects one.
   */
  readonly condaPackage?: string;
  /**
   * Artifacts of Maven Central, as `group:artifact:version`. The first is the server, and the `version` setting replaces
   * its version. Others of its group may omit theirs, to get the same one. The command gets their jars and
   * runtime dependencies in CLASSPATH.
   */
  readonly mavenArtifacts?: readonly string[];
  /** The major versions of Java that `mavenArtifacts` run on, such as `{ from: 11, before: 18 }`. Default: any. */
  readonly javaVersions?: { readonly from?: number; readonly before?: number };
  /**
   * The main package of a Go module, such as `github.com/nats-io/nats-server/v2@2.10.1`. The command finds it in PATH,
   * under the name that Go gives it, or as `program`.
   */
  readonly goModule?: string;
  /** A command that prints the program's version before it starts. `claims` and `checkSettings` receive the version. */
  readonly versionCommand?: readonly string[];
  /** Requests the version from a ready node. The run reports the first version number in the result. */
  readonly runningVersion?: (endpoint: ServerEndpoint<Name, Key>) => Awaitable<string | undefined>;
  /** A program or file whose presence shows that the packages are installed. Default: the first word of `command`. */
  readonly program?: string;
  /** The npm packages that the client and the probes import. A run checks that they are installed. */
  readonly clientPackages?: readonly string[];
  /**
   * The client port, or a function of the node's index, from 0. Nodes that share a network get free ports instead.
   * Default: 8080 without roles and for a role with a client. Other roles have no port.
   */
  readonly port?: number | ((index: number) => number);
  /** Named ports, if a node has several. The first is the client port. */
  readonly ports?: Ports | ((index: number) => Ports);
  /** Environment variables. Default: PORT, NODE with the node's name, and HOST on this machine's network. An object adds to those. */
  readonly env?: Strings | ((node: ServerNode<Name, Key>) => Strings);
  /** Files to create before the first start: their contents, keyed by path relative to the data folder. */
  readonly files?: Strings | ((node: ServerNode<Name, Key>) => Strings);
  /** The container path of data that must survive a kill. Default: no data is kept. */
  readonly dataFolder?: string;
  /** The size of a node's disk in containers. Default: 64. */
  readonly diskMegabytes?: number;
  /** Log files to copy to the run folder. A relative path starts in the data folder. */
  readonly logs?: readonly string[];
  /** Start a node again when it exits, as a supervisor would. Default: a run in which a node exits is not valid. */
  readonly restartOnExit?: boolean;
  /** Seconds between SIGTERM and SIGKILL. Default: 10 in the simulator and for existing pods, 2 on `local`, otherwise 3. */
  readonly gracePeriod?: Duration;
  /** Polled until it returns true, which means that the node is up. Default: its port, if it has one, is open. */
  readonly ready?: (
    endpoint: ServerEndpoint<Name, Key> & { readonly signal: AbortSignal },
  ) => unknown;
  /** Maximum time for a node to become ready. Default: 10. */
  readonly readyTimeout?: Duration;
  /** Whether the node is the leader, so that faults can target leaders. */
  readonly isLeader?: (endpoint: ServerEndpoint<Name, Key>) => boolean | Promise<boolean>;
  /** @deprecated Use `isLeader`. */
  readonly leads?: (endpoint: ServerEndpoint<Name, Key>) => boolean | Promise<boolean>;
  readonly administration?: ServerAdministration & {
    /** @deprecated Use `transferLeadership`. */
    readonly handOver?: ServerAdministration["transferLeadership"];
  };
  /** Maximum time to elect a new leader. Faults that remove a leader last longer than this. Default: 1. */
  readonly failoverTime?: Duration;
  /** Maximum time for a node to rejoin after a fault. The next fault waits this long. Default: 0. */
  readonly rejoinTime?: Duration;
  /** Instantiated once per client. If a method throws anything but a `DefiniteFailure`, the outcome is unknown. */
  readonly client?:
    | (new (
        endpoint: ServerEndpoint<Name, Key>,
      ) => ClientOf<Methods>)
    | {
        readonly open: (
          endpoint: ServerEndpoint<Name, Key>,
        ) => Awaitable<(Methods & Omit<ServerClient, "create" | "delete" | "scan">) | ServerClient>;
        readonly methods?: readonly string[];
      };
  /** Called once, when all nodes are ready and before any client starts. Use it to form a cluster or load a schema. */
  readonly setup?: (cluster: ServerCluster<Name, Key>) => unknown;
  /** What an operator would do if the system does not serve clients after all faults are healed. */
  readonly recover?: (cluster: ServerCluster<Name, Key>) => unknown;
}

/** One role of a system, such as its API, its worker or its database. */
export interface RoleDefinition<
  Name extends string = string,
  Key extends string = string,
  Methods extends object = object,
> extends Omit<NodeDefinition<object, Name, Key>, "client"> {
  /** Instantiated once per client. Roles can have different clients. */
  readonly client?:
    | NonNullable<NodeDefinition<Methods, Name, Key>["client"]>
    | (new (
        endpoint: ServerEndpoint<Name, Key>,
      ) => object);
  /** The roles that must be ready before this role starts. */
  readonly dependsOn?: readonly Name[];
  /**
   * Run the command to its end before the roles that depend on this one start, as for a migration. It must exit with
   * status 0 within `readyTimeout`, which is 120 by default. No fault affects it.
   */
  readonly once?: boolean;
  /** The role's service in an `existing` Docker Compose project. Default: the role's name. */
  readonly service?: string;
  /** Set by `mockService`. */
  readonly mock?: Role["mock"];
  /** Set by `system.role()`. */
  readonly origin?: Role["origin"];
}

export type SettingValue = string | number | boolean;

/** A key of `--set`. */
export interface SettingDefinition {
  readonly default: SettingValue;
  /** The allowed values. Default: any value. */
  readonly values?: readonly SettingValue[];
  /** Allows only the integers from the first number to the second. */
  readonly range?: readonly [min: number, max: number];
  /** Values that make rare work frequent and keep your claim. Hunts on real nodes try them. */
  readonly stress?: readonly SettingValue[];
  /** Replaces `stress` in a hunt of simulated binaries, where very frequent heartbeats cost more than they gain. */
  readonly simulatedStress?: readonly SettingValue[];
  readonly summary?: string;
}

export type DeclaredSettings =
  | Readonly<Record<string, SettingValue | SettingDefinition>>
  | readonly Setting[];

/** A guarantee: the consistency models that hold, the faults under which they hold, and a note for the reader. */
export interface ClaimDefinition {
  /** Null: the workload's default model. */
  readonly models: readonly ClaimedModel[] | null;
  readonly tolerates?: readonly AcceptedFaultName[];
  readonly assumptions?: string;
  /** Links to the documentation that gives the guarantee. */
  readonly sources?: readonly string[];
}

/** A short burst of client requests, from which the system must recover. Times are in seconds. */
export interface OverloadDefinition {
  /** The rate of requests during the overload, as a multiple of the usual rate. Default: 5. */
  readonly factor?: number;
  /** Default: 1. */
  readonly duration?: Duration;
  /** How long throughput is measured, before and after. Default: 2. */
  readonly window?: Duration;
  /** How long the system may take to recover from the overload and the faults. Default: 5. */
  readonly recoveryTime?: Duration;
  /** The fraction of the earlier throughput that counts as recovered. Default: 0.8. */
  readonly minThroughput?: number;
}

/** Describes a system. Without `roles`, the fields of {@link NodeDefinition} describe all its nodes. */
export interface SystemDefinition<
  Methods extends object = object,
  Name extends string = string,
  Declared extends DeclaredSettings = DeclaredSettings,
  Workloads extends string = string,
> extends NodeDefinition<Methods, NoInfer<Name>, NoInfer<SettingNames<Declared>>> {
  readonly name: string;
  /** The description in `faultline list systems`. */
  readonly summary?: string;
  /** The kinds of nodes. Nodes are named after their role: `db1`, `api1`, `api2`. */
  readonly roles?: {
    readonly [Key in Name]: RoleDefinition<NoInfer<Name>, NoInfer<SettingNames<Declared>>, Methods>;
  };
  /**
   * Nodes that are already running, and that Faultline does not remove. Services of a Docker Compose project can be
   * partitioned, killed and paused. Kubernetes pods can get network faults and be deleted.
   * Plain addresses such as `http://10.0.0.1:8080` get no faults.
   */
  readonly existing?:
    | { readonly kubernetes: KubernetesWorkloads }
    | { readonly project: string; readonly services?: readonly string[] }
    | { readonly addresses: readonly string[] };
  /**
   * The probes for `system.role()`, if they can work without `clientPackages`. Such a role needs none of these packages,
   * and skips the `setup` hook unless it is listed here.
   */
  readonly asRole?: Pick<NodeDefinition<object, NoInfer<Name>>, "ready" | "isLeader" | "setup">;
  /** Keep local processes on this machine's network, which rules out network faults. */
  readonly sharesNetwork?: boolean;
  /** The keys of `--set`, each with its default. If you declare settings, other keys are errors. */
  readonly settings?: Declared;
  /** Throws if the settings that the user gave are invalid. */
  readonly checkSettings?: (given: Settings, version?: string) => unknown;
  /**
   * The workloads that the system supports, default first: names of built-in workloads, and results of `defineWorkload`.
   * Default: all built-in workloads that the client's methods allow.
   */
  readonly workloads?:
    | readonly (
        | WorkloadName<Workloads, NoInfer<MethodsOf<Methods>>>
        | WorkloadFor<NoInfer<MethodsOf<Methods>>, NoInfer<Name>>
      )[]
    | ((settings: Settings) => readonly string[]);
  /** The consistency models that the system guarantees, such as `linearizable`. Default: the workload's model. */
  readonly claims?:
    | readonly ClaimedModel[]
    | ((
        settings: Settings,
        workload?: string,
        version?: string,
      ) => readonly ClaimedModel[] | ClaimDefinition);
  /** The faults under which those guarantees hold. Default: all faults. */
  readonly tolerates?: readonly AcceptedFaultName[];
  /** The longest fault under which they hold, in seconds. It limits the long outages of a hunt. Default: any. */
  readonly toleratedOutage?: Duration;
  /** How long a node may take to work again after a fault, in seconds. Default: 60, and between 10 minutes and 5 hours in the simulator. */
  readonly recoveryTimeout?: Duration;
  /** The system may stay down until an operator helps, so that is UNKNOWN and not INVALID. Default: whether it has a `recover` hook. */
  readonly needsOperator?: boolean;
  /** The numbers of nodes that a hunt on real nodes may choose. Default: only `count`. */
  readonly nodeCounts?: readonly number[] | ((settings: Settings) => readonly number[]);
  /** The parts of `endpoint.load` that your client honors. Default: none. */
  readonly loadShapes?: readonly ("statementPause" | "valueSize")[];
  /** Whether `readReplica` works with these settings. Default: true. */
  readonly canAudit?: (settings: Settings) => boolean;
  /** A replica may lack writes until an operator starts a repair, so the audit requires only that some replica has each write. Default: false. */
  readonly repairsOnRequest?: boolean;
  /** The time that a client waits for a response, after which the outcome is unknown. Default: 1. */
  readonly callTimeout?: Duration;
  /** The date at which the simulator's clocks start: `"now"`, or a date such as `"2030-06-01"`. Default: January 1, 2026, UTC. */
  readonly startTime?: Date | string;
  /** Log lines that make a run invalid, in addition to panics and failed assertions. */
  readonly failOnLog?: RegExp | string | readonly (RegExp | string)[];
  /** Log lines that never make a run invalid, such as a known panic. */
  readonly ignoreLog?: RegExp | string | readonly (RegExp | string)[];
  /** Failures that do not make a run invalid, each by its name as a hunt prints it, or by a part of that name. */
  readonly knownFailures?: readonly string[];
  /** Defaults for the options of a run. */
  readonly runDefaults?: RunDefaults<Duration>;
  /** Overloads the system once in each run, and adds the `recovery` checker. Default: no overload. */
  readonly overload?: OverloadDefinition | undefined;
  /** Known ways to run the system, with their expected results, for `configurationsOf` in a suite. */
  readonly configurations?: readonly (Pick<Configuration, "name" | "workload"> &
    OldConfigurationOptions &
    Partial<Configuration>)[];
  /** Planted bugs (deliberate defects), which `--bug` enables. `command` and `env` receive the enabled ones as `bugs`. */
  readonly bugs?: readonly PlantedBug[];
  /** Marks a definition that is not trusted yet, and says why. */
  readonly experimental?: string;
}
