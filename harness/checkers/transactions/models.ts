import { TRANSACTION_MODELS, type TransactionModel } from "../../core/verdicts/consistency.ts";
import type { AnomalyName } from "./anomalies/anomaly.ts";
import { type AnomalyClass, IMPLIED, LATTICE } from "./lattice.ts";

/** Which models a set of anomalies rules out, and which may still hold. */
export interface ModelVerdict {
  /** The weakest models that cannot hold. */
  readonly not: readonly TransactionModel[];
  /** All others that cannot hold. */
  readonly alsoNot: readonly TransactionModel[];
  /** The strongest models that may hold: nothing was found against them. */
  readonly strongest: readonly TransactionModel[];
}

/** Looks up a model by any of its Jepsen names, such as `serializable` or `PL-3`. */
export function modelNamed(name: string): TransactionModel | undefined {
  return TRANSACTION_MODELS.find((model) => {
    const { alsoCalled = [] } = LATTICE[model];
    return model === name || alsoCalled.includes(name);
  });
}

/** Which models these anomalies rule out, and which are left. */
export function checkModels(found: Iterable<AnomalyName>): ModelVerdict {
  return verdictOn(modelsBrokenBy(found));
}

/** Sorts the models that cannot hold, weaker ones first, and names the strongest of the others. */
export function verdictOn(broken: ReadonlySet<TransactionModel>): ModelVerdict {
  const ruledOut = TRANSACTION_MODELS.filter((model) => broken.has(model)).reverse();
  const possible = TRANSACTION_MODELS.filter((model) => !broken.has(model));
  const isWeakest = (model: TransactionModel) => !weaker(model).some((other) => broken.has(other));
  return {
    not: ruledOut.filter(isWeakest),
    alsoNot: ruledOut.filter((model) => !isWeakest(model)),
    strongest: possible.filter((model) => !possible.some((other) => weaker(other).includes(model))),
  };
}

/** The models that cannot hold where these anomalies were found, weaker ones first. */
export function modelsBrokenBy(found: Iterable<AnomalyName>): ReadonlySet<TransactionModel> {
  const anomalies = withImplied(found);
  const broken = new Set<TransactionModel>();
  for (const model of [...TRANSACTION_MODELS].reverse()) {
    const { forbids } = LATTICE[model];
    const isBroken =
      forbids.some((name) => anomalies.has(name)) ||
      weaker(model).some((other) => broken.has(other));
    if (isBroken) broken.add(model);
  }
  return broken;
}

/** Moves the anomalies that these models forbid to the front, in stable order. The first finding labels the run. */
export function forbiddenFirst<T>(
  found: readonly T[],
  models: readonly TransactionModel[],
  nameOf: (each: T) => AnomalyName,
): readonly T[] {
  const [forbidden, permitted]: [T[], T[]] = [[], []];
  for (const each of found) (isForbidden(nameOf(each), models) ? forbidden : permitted).push(each);
  return [...forbidden, ...permitted];
}

export function isForbidden(anomaly: AnomalyName, models: readonly TransactionModel[]): boolean {
  const broken = modelsBrokenBy([anomaly]);
  return models.some((model) => broken.has(model));
}

/** All models that a model implies, excluding itself. */
export function modelsImpliedBy(model: TransactionModel): ReadonlySet<TransactionModel> {
  const implied = new Set(weaker(model));
  for (const each of implied) for (const other of weaker(each)) implied.add(other);
  return implied;
}

function withImplied(found: Iterable<AnomalyName>): ReadonlySet<string> {
  const all = new Set<AnomalyName | AnomalyClass>(found);
  for (const name of all) for (const other of IMPLIED[name]) all.add(other);
  return all;
}

function weaker(model: TransactionModel): readonly TransactionModel[] {
  return LATTICE[model].implies;
}
