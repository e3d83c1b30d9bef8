import type Dockerode from "dockerode";
import { UsageError } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/ids.ts";
import { dockerRequest } from "../docker-request.ts";
import type { Labels } from "../labels.ts";

const PROJECT = "com.docker.compose.project";
const SERVICE = "com.docker.compose.service";
const NUMBER = "com.docker.compose.container-number";

/**
 * The container ids of a Compose project, by service name. Replicas are named `web-1`, `web-2`, and so on.
 * @throws UsageError if a service has no running container. The hint lists the running services.
 */
export async function findContainers(
  docker: Dockerode,
  project: string,
  services: readonly NodeId[],
): Promise<ReadonlyMap<NodeId, string>> {
  const filters = { label: [`${PROJECT}=${project}`] };
  const all = await dockerRequest("list containers", docker.listContainers({ filters }));
  const byName = new Map(
    all.flatMap(({ Id, Labels }) => {
      const service = Labels[SERVICE] ?? "";
      const siblings = all.filter((other) => other.Labels[SERVICE] === service);
      const numbered = [`${service}-${Labels[NUMBER]}`, Id] as const;
      return siblings.length === 1 ? [numbered, [service, Id] as const] : [numbered];
    }),
  );
  return new Map(
    services.map((service) => {
      const id = byName.get(service);
      if (id !== undefined) return [service, id];
      throw new UsageError(`The Compose project ${project} has no running service '${service}'`, {
        hint:
          byName.size === 0
            ? `No service of ${project} is running. Start it with: docker compose -p ${project} up -d`
            : `Running services: ${servicesOf(all)}.`,
      });
    }),
  );
}

function servicesOf(containers: readonly { readonly Labels: Labels }[]): string {
  return [...new Set(containers.map(({ Labels }) => Labels[SERVICE] ?? ""))].sort().join(", ");
}
