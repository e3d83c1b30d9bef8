import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { unknownName } from "../core/unknown-name.ts";
import {
  type ClaimedModel,
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  objectModelsIn,
} from "../core/verdicts/consistency.ts";
import type { Registry } from "../system/registry.ts";
import type { Case } from "./case.ts";
import { openRunFolder, readPlan } from "./folder/run-folder.ts";

/** The consistency models that a history must satisfy. */
export interface Claims {
  /** Null if unspecified. */
  readonly models: readonly ConsistencyModel[] | null;
  /** Where the models came from. */
  readonly source: "--claims" | "plan.json" | "none";
}

/**
 * The models to check a history file against: those of `--claims`, or else those that the run's system claims.
 * @param file null if the history is read from stdin.
 * @param loadRegistry is called only for the history of a run, because it takes a third of the startup time.
 * @throws UsageError for an unknown model, or if the plan in the history's folder is unreadable.
 */
export async function claimsOn(
  file: string | null,
  named: string | undefined,
  loadRegistry: () => Promise<Registry>,
): Promise<Claims> {
  if (named !== undefined) return { models: parseClaims(named), source: "--claims" };
  const folder = file !== null && basename(file) === "history.jsonl" ? dirname(file) : null;
  const run = folder === null ? null : openRunFolder(folder);
  const plan = run !== null && existsSync(run.file("plan.json")) ? readPlan(run) : null;
  if (plan === null) return { models: null, source: "none" };
  const { recordedSystem } = await import("./case.ts");
  const system = recordedSystem(plan, await loadRegistry());
  const models = objectModelsIn(claimedBy({ plan, system }));
  return { models, source: models === null ? "none" : "plan.json" };
}

/** The models that the user specified, or else those that the system claims. Null if there are neither. */
export function claimedBy({
  plan,
  system,
}: Pick<Case, "plan" | "system">): readonly ClaimedModel[] | null {
  const { consistencyModels, serverVersion, settings, workload } = plan;
  return consistencyModels ?? system.claimOf(settings, workload, serverVersion).models;
}

/** @throws UsageError for an unknown model. */
export function parseClaims(text: string): readonly ConsistencyModel[] {
  return text.split(",").map((part) => {
    const name = part.trim();
    const model = CONSISTENCY_MODELS.find((each) => each === name);
    if (model === undefined) throw unknownName("consistency model", name, CONSISTENCY_MODELS);
    return model;
  });
}
