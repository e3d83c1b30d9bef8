import { TRANSACTION_MODELS } from "../../core/consistency.ts";
import { History, outcomeOf } from "../../core/history.ts";
import { canonicalJson, type JsonObject } from "../../core/json.ts";
import { type CheckerResult, type Validity, worst } from "../../core/verdict.ts";
import type { Checker } from "../checker.ts";
import { verdictOn } from "./models.ts";

/**
 * The same checker where a history is of several databases that know nothing of each other, as Jepsen's independent keys make it:
 * operations have a key, and the keys in their transactions are those of that database. Each is judged by itself.
 */
export function independently(checker: Checker): Checker {
  return {
    ...checker,
    async check(history, budget) {
      const parts = partsOf(history);
      if (parts === null) return checker.check(history, budget);
      const timeoutMs = budget.timeoutMs / parts.length;
      const results: CheckerResult[] = [];
      for (const part of parts) results.push(await checker.check(part, { ...budget, timeoutMs }));
      const valid = worst(results.map((result) => result.valid));
      const unfinished =
        valid === true
          ? results.findIndex((result) => result.details?.incomplete !== undefined)
          : -1;
      const at =
        unfinished >= 0 ? unfinished : results.findIndex((result) => result.valid === valid);
      const { details, reason } = results[at] as CheckerResult;
      const name = `Key ${canonicalJson(parts[at]?.operations[0]?.invoke.key ?? null)}`;
      const setAside = results.flatMap((result) => result.setAside ?? []);
      return {
        valid,
        ...(reason !== undefined && { reason: valid === true ? reason : `${name}: ${reason}` }),
        findings: results.flatMap((result) => result.findings ?? []),
        ...(setAside.length > 0 && { setAside }),
        ...(details !== undefined && { details: withAllModels(details, results) }),
      };
    },
  };
}

/** A model holds for the whole history only if it holds for every key. */
function withAllModels(details: JsonObject, results: readonly CheckerResult[]): JsonObject {
  const ofKeys = results.map(
    (result) => (result.details?.models ?? {}) as Readonly<Record<string, Validity>>,
  );
  if (details.models === undefined) return details;
  const models = Object.fromEntries(
    Object.keys(details.models as JsonObject).map((model) => [
      model,
      worst(ofKeys.map((each) => each[model] ?? "unknown")),
    ]),
  );
  const broken = new Set(TRANSACTION_MODELS.filter((model) => models[model] === false));
  return { ...details, ...("not" in details && verdictOn(broken)), models };
}

/** The history of each key in which something succeeded, or of one if nothing did; null: operations have no keys. */
function partsOf(history: History): readonly History[] | null {
  const groups = [...history.byKey()];
  if (groups.every(([key]) => key === undefined)) return null;
  const succeeded = groups.filter(([, operations]) =>
    operations.some((operation) => outcomeOf(operation) === "ok"),
  );
  return (succeeded.length > 0 ? succeeded : groups.slice(0, 1)).map(([, operations]) => {
    const ops = operations.flatMap(({ completion, invoke }) => [invoke, completion ?? []].flat());
    return new History(
      ops.sort((left, right) => left.index - right.index),
      history.facts,
    );
  });
}
