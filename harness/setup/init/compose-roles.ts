import { isNodeOf } from "../../cluster/server/roles.ts";
import { isMapping, type Mapping, type Services } from "./compose-files.ts";

/** The role that `init` writes for one Compose service. */
export interface ComposeRole {
  readonly name: string;
  readonly service: string;
  readonly count: number;
  /** The port in the container. Null if Faultline does not connect to the role. */
  readonly port: number | null;
  readonly dependsOn: readonly string[];
  /** The protocol of the placeholder request. Null if the role gets no client. */
  readonly client: "http" | "tcp" | null;
}

export interface ComposeRoles {
  readonly roles: readonly ComposeRole[];
  /** Services that run once and exit, such as migrations. They cannot be nodes. */
  readonly jobs: readonly string[];
}

interface Service {
  readonly name: string;
  readonly count: number;
  readonly port: number | null;
  readonly isPublished: boolean;
  readonly isBuilt: boolean;
  /** A database, broker or admin tool, which is unlikely to be what the user's clients talk to. */
  readonly isBacking: boolean;
  /** Equal for services that run the same program. */
  readonly program: string;
  /** The conditions in `depends_on`, by service. */
  readonly needs: ReadonlyMap<string, unknown>;
}

const DEFAULT_PORT = 8_080;
const BACKING_PORTS = [
  1433, 2181, 2379, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 9200, 11211, 26257, 27017,
];
const WORKER = /worker|consumer|cron|scheduler/;
const BACKING_NAME =
  /^(?:db|database|cache|queue|broker|postgres(?:ql)?|postgis|pgvector|mysql|mariadb|redis|valkey|mongo(?:db)?|rabbitmq|nats|kafka|zookeeper|etcd|memcached|cassandra|elasticsearch|opensearch|minio|adminer|pgadmin4?|grafana|prometheus|jaeger|mailhog|mailpit)$/;

/** Makes each service that keeps running a role, and guesses which of them clients talk to. */
export function rolesOfServices(given: Services, warn: (message: string) => void): ComposeRoles {
  const all = Object.entries(given)
    .map(serviceOf)
    .filter(({ count }) => count > 0);
  const isJob = ({ name }: Service): boolean =>
    all.some(({ needs }) => needs.get(name) === "service_completed_successfully");
  const services = all.filter((it) => !isJob(it));
  const entries = entryPointsOf(services);
  const entryPort = entries.find(({ port }) => port !== null)?.port ?? null;
  if (entries.length > 0 && entryPort === null)
    warn(
      `There is no TCP port for ${entries.map(({ name }) => name).join(", ")}. Replace port ${DEFAULT_PORT} in the configuration with the right one.`,
    );
  const names = services.map(({ name }) => name);
  const roles = services.map((service): ComposeRole => {
    const { count, isBacking, isPublished, name, port } = service;
    const isEntry = entries.includes(service);
    // What a job depends on must also be running, so follow the dependencies through jobs.
    const needed = new Set(service.needs.keys());
    for (const other of needed)
      for (const job of all.filter((it) => it.name === other && isJob(it)))
        for (const next of job.needs.keys()) needed.add(next);
    return {
      name: roleName(name, names),
      service: name,
      count,
      port: isEntry ? (port ?? entryPort ?? DEFAULT_PORT) : isPublished && isBacking ? port : null,
      dependsOn: names.filter((it) => needed.has(it)).map((it) => roleName(it, names)),
      client: isEntry ? (isBacking ? "tcp" : "http") : null,
    };
  });
  return { roles, jobs: all.filter(isJob).map(({ name }) => name) };
}

function serviceOf([name, service]: readonly [string, Mapping]): Service {
  const { build, command, deploy, depends_on, entrypoint, expose, image, links, ports, scale } =
    service;
  const count = Number(scale ?? (isMapping(deploy) ? deploy.replicas : undefined) ?? 1);
  const published = firstPortIn(ports);
  const port = published ?? firstPortIn(expose) ?? firstPortIn(portVariableOf(service));
  const repository =
    String(image)
      .replace(/[:@][^/]*$/, "")
      .split("/")
      .at(-1) ?? "";
  const listed = [isMapping(depends_on) ? [] : depends_on, links]
    .flat()
    .filter((it) => typeof it === "string");
  return {
    name,
    count: Number.isInteger(count) ? count : 1,
    port,
    isPublished: published !== null,
    isBuilt: build !== undefined,
    isBacking:
      BACKING_PORTS.includes(port ?? 0) || [name, repository].some((it) => BACKING_NAME.test(it)),
    program: JSON.stringify([build, image, entrypoint, command]),
    needs: new Map<string, unknown>([
      ...listed.map((it) => [it.replace(/:.*/, ""), null] as const),
      ...Object.entries(isMapping(depends_on) ? depends_on : {}).map(
        ([other, it]) => [other, isMapping(it) ? it.condition : null] as const,
      ),
    ]),
  };
}

/** The first TCP port inside the container: 80 for `8080:80`, `8080-8081:80-81` and `target: 80`. */
function firstPortIn(entries: unknown): number | null {
  for (const entry of [entries].flat()) {
    const text = isMapping(entry) ? `${entry.target}/${entry.protocol ?? "tcp"}` : String(entry);
    const port = Number(/(?:^|:)(\d+)(?:-\d+)?(?:\/tcp)?$/i.exec(text)?.[1]);
    if (port > 0) return port;
  }
  return null;
}

function portVariableOf({ environment }: Mapping): unknown {
  if (isMapping(environment)) return environment.PORT;
  return [environment]
    .flat()
    .map(String)
    .find((it) => it.startsWith("PORT="))
    ?.slice("PORT=".length);
}

/** The services that clients most likely talk to: the best candidate, and the others that run the same program. */
function entryPointsOf(services: readonly Service[]): readonly Service[] {
  const alike = (one: Service) =>
    services.filter(
      (it) =>
        it.program === one.program &&
        it.isBacking === one.isBacking &&
        WORKER.test(it.name) === WORKER.test(one.name) &&
        (it.port === null) === (one.port === null),
    );
  const preferences: readonly ((service: Service) => number | boolean)[] = [
    (it) => !it.isBacking,
    (it) => it.port !== null,
    (it) => !WORKER.test(it.name),
    (it) => it.isPublished,
    (it) => it.isBuilt,
    (it) => !services.some(({ needs }) => needs.has(it.name)),
    (it) => alike(it).reduce((sum, { count }) => sum + count, 0),
  ];
  const [best] = services.toSorted(
    (a, b) => preferences.map((score) => Number(score(b)) - Number(score(a))).find(Boolean) ?? 0,
  );
  return best ? alike(best) : [];
}

/** Names that mean something else in a fault's target, or that would make a node look like a client. */
const RESERVED = ["c", "one", "minority", "majority", "all", "leader", "leaders", "followers"];

/** The service's name, unless that is no valid name for a role. */
function roleName(service: string, services: readonly string[]): string {
  const isValid =
    /^[a-z](?:.*[a-z\d])?$/i.test(service) &&
    !RESERVED.includes(service) &&
    !services.some((other) => isNodeOf(other, service));
  return isValid ? service : `service-${service}`.replace(/[^a-z\d]$/i, "$&x");
}
