import type { Daemon } from "./daemon.ts";
import { controllerOf } from "./labels.ts";
import { listRunObjects, type Removed, type RunObjects, removeRunObjects } from "./removal.ts";

export interface HealReport extends Removed {
  /** The runs for which removal was attempted. */
  readonly runs: readonly string[];
  /** The runs that were skipped because their controller is alive or its state is unknown. */
  readonly spared: readonly string[];
}

/**
 * Removes the Docker resources of this machine's runs whose controller is dead. Active runs are not touched.
 * @throws HarnessError if Docker fails to list its resources.
 */
export function sweepDeadRuns(daemon: Daemon): Promise<HealReport> {
  return healDaemon(daemon);
}

/**
 * Like {@link sweepDeadRuns}. With `all`, removes the resources of every run, including active ones.
 * @throws HarnessError if Docker fails to list its resources.
 */
export async function healDaemon(
  daemon: Daemon,
  { all = false }: { readonly all?: boolean } = {},
): Promise<HealReport> {
  const runs = await listRunObjects(daemon.docker);
  const shouldRemove = ({ labels }: RunObjects): boolean =>
    all || controllerOf(labels, daemon.isLocal) === "dead";
  const selected = runs.filter(shouldRemove);
  const removed = await Promise.all(selected.map((run) => removeRunObjects(daemon.docker, run)));
  const total = (kind: "containers" | "networks" | "volumes"): number =>
    removed.reduce((sum, { [kind]: count }) => sum + count, 0);
  return {
    runs: selected.map(({ runId }) => runId),
    spared: runs.filter((run) => !selected.includes(run)).map(({ runId }) => runId),
    containers: total("containers"),
    networks: total("networks"),
    volumes: total("volumes"),
    problems: removed.flatMap(({ problems }) => problems),
  };
}
