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
import type { FaultName } from "../core/faults.ts";
import { definedSystemSchema } from "../system/defined-system.ts";
import type { System } from "../system/system.ts";
import { systemDefinedIn } from "../system/user-systems.ts";

/**
 * One client of one node, with a method for each request that it understands. Those that {@link ServerClient} has are what the
 * workloads that come with Faultline ask for; others are for workloads of your own.
 */
export type ClientOf<Methods> = Methods & {
  readonly [Name in keyof Methods & keyof ServerClient]: ServerClient[Name];
};

/** A service of yours: how a node is started, and how clients speak to it. */
export interface SystemDefinition<Methods extends object> {
  readonly name: string;
  /** For child processes: a program and its arguments, started in the working directory. */
  readonly command?: readonly string[] | ((node: ServerNode) => readonly string[]);
  /** For containers: an image on the engine. */
  readonly image?: string;
  /**
   * Nodes that are there already, and stay: services of a Docker Compose project, which are cut off, killed and paused, or addresses
   * such as `http://10.0.0.1:8080`, to which nothing is done.
   */
  readonly existing?: ExistingServer;
  /** On which a container answers clients. Processes get a free one each, by the variable PORT. Left out: 8080. */
  readonly port?: number;
  /** Where there are more than one: by name, the first for clients. */
  readonly ports?: Readonly<Record<string, number>>;
  /** Environment variables. Left out: PORT, and the name of the node as NODE. */
  readonly env?: (node: ServerNode) => Readonly<Record<string, string>>;
  /** Where containers keep what must be there after a kill. Left out: nothing is kept. */
  readonly dataFolder?: string;
  /** True as soon as a node serves clients; it is asked until then. Left out: when somebody listens on its port. */
  readonly ready?: (endpoint: ServerEndpoint & { readonly signal: AbortSignal }) => unknown;
  /** Seconds that it may take to be ready. Left out: 10. */
  readonly readyTimeout?: number;
  /** Whether a node leads the others, so that faults can aim at leaders. */
  readonly leads?: (endpoint: ServerEndpoint) => boolean | Promise<boolean>;
  readonly administration?: ServerAdministration;
  /** What it promises, by the names that `faultline list models` gives. Left out: what the workload demands. */
  readonly claims?: readonly PromisedModel[];
  /** Faults under which it promises that. Left out: all. */
  readonly tolerates?: readonly FaultName[];
  /** Made for each client of a run. What its methods throw may or may not have happened, but for a `DefiniteFailure`. */
  readonly client: new (
    endpoint: ServerEndpoint,
  ) => ClientOf<Methods>;
}

const USUAL_PORT = 8_080;

/**
 * A service of your own, as a value that {@link run} takes.
 *
 * @throws UsageError naming what is wrong with the definition.
 */
export function defineSystem<Methods extends object>(
  definition: SystemDefinition<Methods>,
): System {
  const { claims, command, image, name, port = USUAL_PORT, readyTimeout, tolerates } = definition;
  const { env = portAndName, ports = { client: port }, ready = listens } = definition;
  const { administration, client, dataFolder, existing, leads } = definition;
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
      leads,
      administration,
      client,
    },
  });
  if (parsed.success) return systemDefinedIn(null, name, parsed.data);
  const problems = parsed.error.issues.map(
    ({ message, path }) => `${path.filter((step) => step !== "nodes").join(".")}: ${message}`,
  );
  throw new UsageError(`The system ${name} is not defined as it should be: ${problems.join("; ")}`);
}

function portAndName({ name, port }: ServerNode): Readonly<Record<string, string>> {
  return { PORT: String(port), NODE: name };
}
