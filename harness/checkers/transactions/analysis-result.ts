import type { JsonObject } from "../../core/values/json.ts";
import type { CheckBudget } from "../../core/verdicts/checker.ts";
import { TRANSACTION_MODELS, type TransactionModel } from "../../core/verdicts/consistency.ts";
import { proofDetails } from "../../core/verdicts/transaction-proof.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { TIMED_OUT } from "../limits.ts";
import type { Analysis } from "./analysis.ts";
import { type AnomalyName, PLAIN_ANOMALIES } from "./anomalies/anomaly.ts";
import { type Decider, ModelDecisions } from "./complete/decide-models.ts";
import type { WorkBudget } from "./complete/work-budget.ts";
import { CYCLE_NAMES, PREDICATE_CYCLE_NAMES } from "./cycles/classify.ts";
import {
  forbiddenFirst,
  isForbidden,
  type ModelVerdict,
  modelsBrokenBy,
  modelsImpliedBy,
  verdictOn,
} from "./models.ts";
import { type Proven, proveCycle, provePlain } from "./proof/prove.ts";
import { needsRealTime } from "./without-real-time.ts";

/** At most this many anomalies of one name are reported; all are counted. */
const MAX_REPORTED = 8;

const ANOMALY_NAMES: readonly AnomalyName[] = [...PLAIN_ANOMALIES, ...CYCLE_NAMES];

/**
 * The result of the anomaly search, completed by `decider` for the models that it found nothing against. Invalid if either rules
 * out a requested model; those findings come first. Unknown if a requested model is undecided.
 */
export function resultOf(
  { cycles, doubt, plain, reasons }: Analysis,
  requested: readonly TransactionModel[],
  decider: Decider,
  { allowUndecided = false, budget }: Pick<CheckBudget, "allowUndecided"> & { budget: WorkBudget },
): CheckerResult {
  const { history } = reasons;
  const names = [...plain, ...cycles].map(({ name }) => name);
  const decisions = new ModelDecisions(modelsBrokenBy(names));
  const open = requested.filter((model) => decisions.of(model) === "unknown");
  if (doubt === null) decisions.complete(decider, open, budget);
  const violated = requested.filter((model) => decisions.of(model) === false);
  const reported = forbiddenFirst(
    [...limitPerName(plain), ...cycles],
    requested,
    ({ name }) => name,
  );
  const searched = reported.map((each): Proven => {
    const proven = "edges" in each ? proveCycle(reasons, each) : provePlain(history, each);
    const isAllowed = violated.length > 0 && !isForbidden(each.name, requested);
    return isAllowed ? { ...proven, finding: { ...proven.finding, isAllowed } } : proven;
  });
  const decided = [...new Set(open.flatMap((model) => counterexampleTo(model, decisions) ?? []))];
  const isFoundBySearch = open.length < requested.length;
  const proven = isFoundBySearch ? [...searched, ...decided] : [...decided, ...searched];
  const findings = proven.map(({ finding }) => finding);
  const models = verdictOn(
    new Set(TRANSACTION_MODELS.filter((model) => decisions.of(model) === false)),
  );
  const unfinished = requested.filter((model) => decisions.of(model) === "unknown");
  const found = [...new Set([...decided.map(({ finding }) => finding.anomaly), ...names])];
  const holding = TRANSACTION_MODELS.filter((model) => decisions.of(model) === true);
  const ruledOut = (unfinished.length === 0 ? [] : ANOMALY_NAMES).filter(
    (name) => !found.includes(name) && holding.some((model) => modelsBrokenBy([name]).has(model)),
  );
  const obstacle = decisions.obstacle ?? decider.obstacle ?? TIMED_OUT;
  const isDecided = doubt === null && (unfinished.length === 0 || allowUndecided);
  const reason = [
    ...verdictSentences(requested, decisions),
    ...(found.length > 0 ? [foundSentence(found, models)] : []),
    ...(doubt === null ? unfinishedSentences(unfinished, ruledOut, obstacle) : [doubt]),
    ...(isDecided || doubt !== null || violated.length > 0
      ? []
      : ["To accept a history in which no anomaly was found, use --allow-undecided."]),
  ].join(" ");
  const { setAside } = history;
  const undecided = doubt ?? unfinishedSentences(unfinished, ruledOut, obstacle).join(" ");
  return {
    valid: violated.length > 0 ? false : isDecided || "unknown",
    ...(violated.length > 0 && !isDecided && { doubts: [{ reason: undecided }] }),
    reason,
    ...(findings.length > 0 && { findings }),
    ...(setAside.length > 0 && { setAside }),
    details: {
      anomalies: countsOf([...names, ...decided.map((each) => countedName(each, decisions))]),
      ...models,
      ...decisionDetails(decisions, history.source.facts.hasRealTime),
      ...(unfinished.length > 0 && {
        incomplete: { models: unfinished, anomaliesRuledOut: ruledOut },
      }),
      ...proofDetails(proven.map(({ proof }) => proof)),
    },
  };
}

function limitPerName<T extends { readonly name: AnomalyName }>(
  anomalies: readonly T[],
): readonly T[] {
  const reported = new Map<AnomalyName, number>();
  return anomalies.filter(({ name }) => {
    reported.set(name, (reported.get(name) ?? 0) + 1);
    return (reported.get(name) ?? 0) <= MAX_REPORTED;
  });
}

/** The first counterexample that the complete check found to this model, or to a model that it implies. */
function counterexampleTo(
  model: TransactionModel,
  { counterexamples }: ModelDecisions,
): Proven | undefined {
  const implied = modelsImpliedBy(model);
  return [...counterexamples].find(([each]) => each === model || implied.has(each))?.[1];
}

/**
 * Other code infers broken models from the names in `details.anomalies`. A cycle that was derived by assuming a strong model
 * proves less than its name suggests, so it is counted under a name that implies nothing.
 */
function countedName({ finding: { anomaly } }: Proven, decisions: ModelDecisions): string {
  const implied = modelsBrokenBy(
    [...ANOMALY_NAMES, ...PREDICATE_CYCLE_NAMES].filter((name) => name === anomaly),
  );
  return [...implied].every((model) => decisions.of(model) === false)
    ? anomaly
    : "no-order-of-writes";
}

function verdictSentences(
  requested: readonly TransactionModel[],
  decisions: ModelDecisions,
): readonly string[] {
  const phrases = [
    [false, "cannot hold"],
    [true, "holds"],
    ["unknown", "undecided"],
  ] as const;
  return phrases.flatMap(([validity, phrase]) => {
    const models = requested.filter((model) => decisions.of(model) === validity);
    if (models.length === 0) return [];
    const isPlural = models.length > 1;
    if (validity === "unknown") return `${models.join(", ")} ${isPlural ? "are" : "is"} ${phrase}.`;
    return `${models.join(", ")} ${validity === true && isPlural ? "hold" : phrase}.`;
  });
}

function foundSentence(found: readonly string[], { not, strongest }: ModelVerdict): string {
  return `Found: ${list(found)}. The weakest models ruled out: ${list(not)}; the strongest that may hold: ${list(strongest)}.`;
}

function unfinishedSentences(
  models: readonly TransactionModel[],
  ruledOut: readonly AnomalyName[],
  obstacle: string,
): readonly string[] {
  if (models.length === 0) return [];
  return [
    `The complete check of ${list(models)} did not finish: ${obstacle}.`,
    `Anomalies ruled out: ${list(ruledOut)}.`,
  ];
}

function list(names: readonly string[]): string {
  return names.length === 0 ? "none" : names.join(", ");
}

/** Cycles are not counted: one of each distinct shape is kept. */
function countsOf(names: readonly string[]): JsonObject {
  const counts: Record<string, number> = {};
  for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

function decisionDetails(decisions: ModelDecisions, hasRealTime: boolean): JsonObject {
  const models = TRANSACTION_MODELS.map((model) => {
    const holds = decisions.of(model);
    return [model, holds === true && !hasRealTime && needsRealTime(model) ? "unknown" : holds];
  });
  const brokenBy = TRANSACTION_MODELS.flatMap((model) => {
    const counterexample = counterexampleTo(model, decisions);
    return counterexample === undefined ? [] : [[model, counterexample.finding.anomaly]];
  });
  return { models: Object.fromEntries(models), brokenBy: Object.fromEntries(brokenBy) };
}
