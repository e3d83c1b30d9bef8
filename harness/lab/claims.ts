import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  objectModelsIn,
  type PromisedModel,
} from "../core/consistency.ts";
import { unknownName } from "../core/unknown-name.ts";
import { openRunFolder, readPlan } from "../store/run-folder.ts";
import { type Case, caseOf } from "./case.ts";

/** What must hold of a history. */
export interface Claims {
  /** Null: nobody said. */
  readonly models: readonly ConsistencyModel[] | null;
  /** Who said it. */
  readonly source: "--claims" | "plan.json" | "nobody";
}

/**
 * The claim on a history file: what the user says (`--claims`), or what the system of the run promised whose history it is.
 *
 * @param file null: it comes in on stdin.
 * @throws UsageError for a model that nobody knows, and for a plan beside the history that cannot be read.
 */
export function claimsOn(file: string | null, named: string | undefined): Claims {
  if (named !== undefined) return { models: parseClaims(named), source: "--claims" };
  const folder = file !== null && basename(file) === "history.jsonl" ? dirname(file) : null;
  const run = folder === null ? null : openRunFolder(folder);
  const models =
    run !== null && existsSync(run.file("plan.json"))
      ? objectModelsIn(claimedBy(caseOf(readPlan(run))))
      : null;
  return { models, source: models === null ? "nobody" : "plan.json" };
}

/** What the user says that must hold, or else what the system of the run promises; null: nobody said. */
export function claimedBy({ plan, system }: Case): readonly PromisedModel[] | null {
  return plan.consistencyModels ?? system.claimOf(plan.settings, plan.workload).models;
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
