import { z } from "zod";
import {
  type ClaimedModel,
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  TRANSACTION_MODELS,
} from "../../core/verdicts/consistency.ts";
import { LADDER_CHECKER, ladderIn } from "../../core/verdicts/ladder.ts";
import type { CheckerResult, Validity } from "../../core/verdicts/verdict.ts";
import { weakerThan } from "../consistency/ladder/lattice.ts";
import {
  type AnomalyName,
  PLAIN_ANOMALIES,
  ROW_ANOMALIES,
} from "../transactions/anomalies/anomaly.ts";
import { CYCLE_NAMES, PREDICATE_CYCLE_NAMES } from "../transactions/cycles/classify.ts";
import { modelsBrokenBy, modelsImpliedBy } from "../transactions/models.ts";

/** Anomalies that are defined in the literature come first, because they are more informative. */
const ANOMALIES: readonly AnomalyName[] = [
  ...PLAIN_ANOMALIES.filter((name) => name.startsWith("G")),
  ...CYCLE_NAMES,
  ...PREDICATE_CYCLE_NAMES,
  ...PLAIN_ANOMALIES,
  ...ROW_ANOMALIES,
];

/** The details of a checker that reports a result per model. */
const decidedSchema = z.object({
  models: z.record(z.string(), z.union([z.boolean(), z.literal("unknown")])),
  /** For each model, the anomaly that violates it. Default: the first anomaly found. */
  brokenBy: z.record(z.string(), z.string()).default({}),
});

const anomaliesSchema = z.object({ anomalies: z.record(z.string(), z.number()) });

/**
 * The result of a run for each consistency model, whether claimed or not. It combines the `ladder` checker, the
 * per-model checkers, and transaction anomalies. A transaction model holds if no anomaly rules it out.
 */
export function modelOutcomesOf(results: Readonly<Record<string, CheckerResult>>): {
  readonly models: Record<string, Validity>;
  readonly brokenBy: Record<string, string>;
} {
  const rungs = ladderIn(results[LADDER_CHECKER]?.details)?.rungs ?? [];
  const models: Record<string, Validity> = Object.fromEntries(
    rungs.map(({ model, holds }) => [model, holds]),
  );
  const brokenBy: Record<string, string> = {};
  for (const model of CONSISTENCY_MODELS) {
    const { findings = [], valid } = results[model] ?? {};
    if (valid !== undefined) models[model] ??= valid;
    if (valid === false) brokenBy[model] = findings[0]?.anomaly ?? model;
  }
  for (const { details, valid } of Object.values(results)) {
    const found = anomaliesSchema.safeParse(details).data;
    if (found === undefined || valid === "unknown") continue;
    for (const model of TRANSACTION_MODELS) models[model] ??= true;
    for (const anomaly of ANOMALIES.filter((name) => name in found.anomalies))
      for (const model of modelsBrokenBy([anomaly])) {
        models[model] = false;
        brokenBy[model] ??= anomaly;
      }
  }
  for (const { details, findings = [] } of Object.values(results)) {
    const decided = decidedSchema.safeParse(details).data;
    for (const [model, holds] of Object.entries(decided?.models ?? {})) {
      if (CONSISTENCY_MODELS.some((each) => each === model)) models[model] ??= holds;
      for (const broken of holds === false ? withStronger(model) : []) {
        models[broken] = false;
        brokenBy[broken] ??= decided?.brokenBy[model] ?? findings[0]?.anomaly ?? model;
      }
    }
  }
  return { models, brokenBy };
}

/** A model and all that imply it. */
function withStronger(broken: string): readonly ClaimedModel[] {
  return [...TRANSACTION_MODELS, ...CONSISTENCY_MODELS].filter(
    (model) => model === broken || [...impliedBy(model)].some((it) => it === broken),
  );
}

/** The weaker models that hold wherever this one does. */
export function impliedBy(model: string): Iterable<ClaimedModel> {
  const ofTransactions = TRANSACTION_MODELS.find((each) => each === model);
  return ofTransactions === undefined
    ? weakerThan(model as ConsistencyModel)
    : modelsImpliedBy(ofTransactions);
}
