import type { Driver } from "../../cluster/driver.ts";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { TEMPLATES_IN_IMAGES } from "../../cluster/program-host.ts";
import type { ExistingServer, Server } from "../../cluster/server/server.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { whyNoCgroups } from "../docker/capabilities.ts";
import { prepareDaemon } from "../docker/docker-driver.ts";
import { PROJECT_FAULTS, ProjectNodes } from "../docker/project/project-nodes.ts";
import { ProjectPrograms } from "../docker/project/project-programs.ts";
import { ADDRESS_FAULTS, nodesAt } from "./addresses.ts";
import { ExistingCluster } from "./existing-cluster.ts";

/** Opens the driver for nodes that are already running. @throws HarnessError if it needs Docker and finds none. */
export async function openExistingDriver(
  server: Server,
  existing: ExistingServer,
  printStatus: (message: string) => void,
): Promise<Driver> {
  const isProject = "project" in existing;
  const prepared = isProject ? await prepareDaemon(printStatus) : null;
  return {
    capabilities: prepared
      ? { ...capabilitiesOf(PROJECT_FAULTS), pause: whyNoCgroups(prepared.daemon) }
      : capabilitiesOf(ADDRESS_FAULTS),
    stage({ plan: { nodes, partitionPorts, settings } }, folder) {
      const clock = createRealClock();
      const found =
        prepared && isProject
          ? new ProjectNodes({
              daemon: prepared.daemon,
              image: prepared.image,
              project: existing.project,
              nodes,
              server,
              partitionPorts,
              dataRoot: folder.nodesPath,
              settings,
              printStatus,
            })
          : nodesAt(nodes, "addresses" in existing ? existing.addresses : [], settings);
      const cluster = new ExistingCluster({ clock, server, existing: found });
      const programsIn = (template: string) =>
        prepared && isProject && template.startsWith(TEMPLATES_IN_IMAGES)
          ? new ProjectPrograms({
              docker: prepared.daemon.docker,
              project: existing.project,
              template,
              printStatus,
            })
          : undefined;
      return { clock, cluster, programsIn, play: (work) => work() };
    },
  };
}
