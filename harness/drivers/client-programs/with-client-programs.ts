import type { Driver } from "../../cluster/driver.ts";
import { hasClientProgram } from "../../cluster/server/client-program.ts";
import { rolesOf } from "../../cluster/server/roles.ts";
import { overridden } from "../../core/values/overridden.ts";
import type { System } from "../../system/system.ts";
import { localProgramHost } from "./client-process.ts";
import { ClientPrograms } from "./client-programs.ts";

/** The time for a run's first response, in addition to the timeout of a call. Later, silence may be due to a fault. */
const START_MS = 9_000;

/**
 * Gives each run of a driver its own client programs, if the system has any.
 * @param open opens the driver, which must start the system that it is given.
 */
export async function withClientPrograms(
  system: System,
  printStatus: (message: string) => void,
  open: (system: System) => Promise<Driver>,
): Promise<Driver> {
  const { nodes } = system;
  if (nodes.kind !== "server" || !rolesOf(nodes).some(hasClientProgram)) return open(system);
  let current: ClientPrograms;
  const driver = await open({ ...system, nodes: ClientPrograms.serving(nodes, () => current) });
  return {
    ...driver,
    stage(run, folder, observer) {
      const stage = driver.stage(run, folder, observer);
      const project = nodes.folder ?? process.cwd();
      const clientPrograms = new ClientPrograms({
        host: stage.clientProgramHost ?? localProgramHost(project, folder.nodesPath),
        folder: project,
        firstResponseMs: START_MS + run.plan.callTimeoutMs,
        printStatus,
      });
      current = clientPrograms;
      const start = () => clientPrograms.unlessFailed(stage.cluster.start());
      const stop = () => clientPrograms.close().then(() => stage.cluster.stop());
      return { ...stage, clientPrograms, cluster: overridden(stage.cluster, { start, stop }) };
    },
  };
}
