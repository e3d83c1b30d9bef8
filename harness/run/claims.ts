import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import {
  type ClaimedModel,
  type ConsistencyModel,
  objectModelsIn,
} from "../core/verdicts/consistency.ts";
import type { Registry } from "../system/registry.ts";
import type { Case } from "./case.ts";
import { openRunFolder, readPlan } from "./folder/run-folder.ts";

/**
 * The models that the system of a history's run claims. Null if there are none, or if the file belongs to no run.
 * @param loadRegistry is called only for the history of a run, because it takes a third of the startup time.
 * @throws UsageError if the plan in the history's folder is unreadable.
 */
export async function claimsOfRun(
  file: string,
  loadRegistry: () => Promise<Registry>,
): Promise<readonly ConsistencyModel[] | null> {
  const run = openRunFolder(dirname(file));
  if (basename(file) !== "history.jsonl" || !existsSync(run.file("plan.json"))) return null;
  const plan = readPlan(run);
  const { recordedSystem } = await import("./case.ts");
  return objectModelsIn(claimedBy({ plan, system: recordedSystem(plan, await loadRegistry()) }));
}

/** The models that the user specified, or else those that the system claims. Null if there are neither. */
export function claimedBy({
  plan,
  system,
}: Pick<Case, "plan" | "system">): readonly ClaimedModel[] | null {
  const { consistencyModels, serverVersion, settings, workload } = plan;
  return consistencyModels ?? system.claimOf(settings, workload, serverVersion).models;
}

/** Whether one of the models can be decided only by final reads that wait for the replicas to converge. */
export function hasFinalStateModel(models: readonly ClaimedModel[] | null | undefined): boolean {
  return models?.some((it) => it === "convergence" || it === "no-lost-writes") ?? false;
}
