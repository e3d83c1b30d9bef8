import { listens } from "../cluster/server/listens.ts";
import type {
  ExistingServer,
  ServerAdministration,
  ServerClient,
  ServerEndpoint,
  ServerNode,
} from "../cluster/server/server.ts";
import type { PromisedModel } from "../core/consistency.ts";
import { UsageError } from "../core/errors.ts";
import { definedSystemSchema } from "../system/defined-system.ts";
import type { System } from "../system/system.ts";
import { systemDefinedIn } from "../system/user-systems.ts";
import type { AcceptedFaultName } from "./compat/old-names.ts";

/**
 * A client of one node, with a method for each request that it supports. Built-in workloads call the methods of {@link
 * ServerClient}. Your own workloads can call others.
 */
export type ClientOf<Methods> = Methods & {
  readonly [Name in keyof Methods & keyof ServerClient]: ServerClient[Name];
};

/** Describes your service: how to start a node, and how clients talk to it. */
export interface SystemDefinition<Methods extends object> {
  readonly name: string;
  /** For the local driver: the program and its arguments, started in the working directory. */
  readonly command?: readonly string[] | ((node: ServerNode) => readonly string[]);
  /** For the docker driver: an image that the Docker daemon already has. */
  readonly image?: string;
  /**
   * Nodes that are already running, and that Faultline does not remove. Services of a Docker Compose project can be
   * partitioned, killed and paused. Plain addresses such as `http://10.0.0.1:8080` get no faults.
   */
  readonly existing?: ExistingServer;
  /** The client port in a container. Each local process gets a free port in the PORT variable. Default: 8080. */
  readonly port?: number;
  /** Named ports, if a node has several. The first is the client port. */
  readonly ports?: Readonly<Record<string, number>>;
  /** Environment variables. Default: PORT, and NODE with the node's name. */
  readonly env?: (node: ServerNode) => Readonly<Record<string, string>>;
  /** The container path of data that must survive a kill. Default: no data is kept. */
  readonly dataFolder?: string;
  /** Polled until it returns true, which means that the node can serve clients. Default: its port is open. */
  readonly ready?: (endpoint: ServerEndpoint & { readonly signal: AbortSignal }) => unknown;
  /** Maximum number of seconds for a node to become ready. Default: 10. */
  readonly readyTimeout?: number;
  /** Whether the node is the leader, so that faults can target leaders. */
  readonly isLeader?: (endpoint: ServerEndpoint) => boolean | Promise<boolean>;
  /** @deprecated Use `isLeader`. */
  readonly leads?: (endpoint: ServerEndpoint) => boolean | Promise<boolean>;
  readonly administration?: ServerAdministration & {
    /** @deprecated Use `transferLeadership`. */
    readonly handOver?: ServerAdministration["transferLeadership"];
  };
  /** The consistency models that the system guarantees, such as `linearizable`. Default: the workload's model. */
  readonly claims?: readonly PromisedModel[];
  /** The faults under which those guarantees hold. Default: all faults. */
  readonly tolerates?: readonly AcceptedFaultName[];
  /** Instantiated once per client. If a method throws anything but a `DefiniteFailure`, the outcome is unknown. */
  readonly client: new (
    endpoint: ServerEndpoint,
  ) => ClientOf<Methods>;
}

const DEFAULT_PORT = 8_080;

/**
 * Defines your service as a system that you can pass to {@link run}.
 * @throws UsageError listing the invalid fields of the definition.
 */
export function defineSystem<Methods extends object>(
  definition: SystemDefinition<Methods>,
): System {
  const { claims, command, image, name, port = DEFAULT_PORT, readyTimeout, tolerates } = definition;
  const { env = portAndName, ports = { client: port }, ready = listens } = definition;
  const { administration, client, dataFolder, existing, isLeader, leads } = definition;
  const parsed = definedSystemSchema.safeParse({
    ...((claims ?? tolerates) && { claimOf: () => ({ models: claims ?? null, tolerates }) }),
    nodes: {
      existing,
      command: Array.isArray(command) ? () => command : command,
      image,
      isImageWhole: image !== undefined,
      ports,
      env,
      dataFolder,
      ready,
      readyTimeoutMs: readyTimeout === undefined ? undefined : 1_000 * readyTimeout,
      isLeader,
      leads,
      administration,
      client,
    },
  });
  if (parsed.success) return systemDefinedIn(null, name, parsed.data);
  const problems = parsed.error.issues.map(
    ({ message, path }) => `${path.filter((step) => step !== "nodes").join(".")}: ${message}`,
  );
  throw new UsageError(`Invalid definition of the system ${name}: ${problems.join("; ")}`);
}

function portAndName({ name, port }: ServerNode): Readonly<Record<string, string>> {
  return { PORT: String(port), NODE: name };
}
