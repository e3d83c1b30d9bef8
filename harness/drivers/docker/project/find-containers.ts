import type Dockerode from "dockerode";
import { roleNameOf } from "../../../cluster/server/roles.ts";
import type { Server } from "../../../cluster/server/server.ts";
import { UsageError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { shellWord } from "../../../core/text/shell-word.ts";
import { compareTexts } from "../../../core/values/text-order.ts";
import { dockerRequest } from "../docker-request.ts";

const PROJECT = "com.docker.compose.project";
const SERVICE = "com.docker.compose.service";
const NUMBER = "com.docker.compose.container-number";
/** `True` for the containers of `docker compose run`. */
const ONE_OFF = "com.docker.compose.oneoff";
/** Such as `db:service_healthy:false,cache:service_started:false`. Compose 1 does not set it. */
const DEPENDS_ON = "com.docker.compose.depends_on";

/** A running container of a Compose service. */
export interface Replica {
  readonly id: string;
  readonly service: string;
  readonly number: number;
  /** The services in its `depends_on`. */
  readonly dependsOn: readonly string[];
}

export interface FoundContainers {
  readonly byNode: ReadonlyMap<NodeId, Replica>;
  /** The names of the running containers that are not nodes, such as `proxy-1`. */
  readonly others: readonly string[];
}

/**
 * Finds the container of each node. The nodes of a role are the replicas of its service, in order. Without roles, a
 * node is named after its service, or after one replica: `web-2`.
 * @throws UsageError if a node has no running container.
 */
export async function findContainers(
  docker: Dockerode,
  project: string,
  { roles = {} }: Pick<Server, "roles">,
  nodes: readonly NodeId[],
): Promise<FoundContainers> {
  const running = await replicasIn(docker, project);
  const replicasOf = (service: string): readonly Replica[] => {
    const replicas = running.filter((it) => it.service === service);
    if (replicas.length > 0) return replicas;
    throw noService(project, service, running);
  };
  const named = (node: NodeId): Replica => {
    const numbered = running.find((it) => nameOf(it) === node);
    const [only, ...more] = numbered ? [numbered] : replicasOf(node);
    if (only && more.length === 0) return only;
    throw new UsageError(
      `The service '${node}' of the Compose project ${project} has ${more.length + 1} replicas`,
      {
        hint: `Make it a role with count: ${more.length + 1}, or list its replicas: ${replicasOf(node).map(nameOf).join(", ")}.`,
      },
    );
  };
  const ofRole = (node: NodeId, role: string): Replica => {
    const service = roles[role]?.service ?? role;
    const siblings = nodes.filter((other) => roleNameOf({ roles }, other) === role);
    const replicas = replicasOf(service);
    const replica = replicas[siblings.indexOf(node)];
    if (replica) return replica;
    throw new UsageError(
      `The role ${role} has count: ${siblings.length}, but only ${replicas.length} of the service '${service}' ${replicas.length === 1 ? "is" : "are"} running`,
      {
        hint: `Change the count, or run: docker compose -p ${shellWord(project)} up -d --scale ${shellWord(service)}=${siblings.length}`,
      },
    );
  };
  const byNode = new Map(
    nodes.map((node) => {
      const role = roleNameOf({ roles }, node);
      return [node, role === null ? named(node) : ofRole(node, role)];
    }),
  );
  const used = new Set(byNode.values());
  return { byNode, others: running.filter((it) => !used.has(it)).map(nameOf) };
}

export async function replicasIn(
  docker: Dockerode,
  project: string,
  withStopped = false,
): Promise<readonly Replica[]> {
  const filters = { label: [`${PROJECT}=${project}`] };
  const all = await dockerRequest(
    "list containers",
    docker.listContainers({ filters, all: withStopped }),
  );
  return all
    .filter(({ Labels }) => Labels[ONE_OFF] !== "True")
    .map(({ Id, Labels }) => ({
      id: Id,
      service: Labels[SERVICE] ?? "",
      number: Number(Labels[NUMBER] ?? 1),
      dependsOn: (Labels[DEPENDS_ON] ?? "").split(",").map((entry) => entry.replace(/:.*/, "")),
    }))
    .sort((a, b) => compareTexts(a.service, b.service) || a.number - b.number);
}

export function nameOf({ number, service }: Replica): string {
  return `${service}-${number}`;
}

function noService(project: string, service: string, running: readonly Replica[]): UsageError {
  const services = [...new Set(running.map((it) => it.service))];
  return new UsageError(`The Compose project ${project} has no running service '${service}'`, {
    hint:
      services.length === 0
        ? `No service of ${project} is running. Start it with: docker compose -p ${shellWord(project)} up -d`
        : `Running services: ${services.join(", ")}. If '${service}' is meant to exit, remove it from the system. Otherwise see: docker compose -p ${shellWord(project)} logs ${shellWord(service)}`,
  });
}
