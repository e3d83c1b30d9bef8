import { History, outcomeOf } from "../../core/history/history.ts";
import { canonicalJson, type JsonObject } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { TRANSACTION_MODELS } from "../../core/verdicts/consistency.ts";
import { type CheckerResult, doubtsOf, type Validity, worst } from "../../core/verdicts/verdict.ts";
import { checkWithinLimits, Deadline, TIMED_OUT } from "../limits.ts";
import { unlessUnread } from "../no-read-succeeded.ts";
import { verdictOn } from "./models.ts";

const MOST_SHARES = 4;

/**
 * Wraps a checker for histories with Jepsen's independent keys. Each operation's `key` names a separate database, which
 * is checked on its own. The keys inside a transaction belong to that database.
 */
export function independently(checker: Checker): Checker {
  return {
    ...checker,
    async check(history, budget) {
      const deadline = new Deadline(budget.timeoutMs);
      const parts = partsOf(history);
      if (parts === null) return unlessUnread(history, await checker.check(history, budget));
      const results: CheckerResult[] = [];
      for (const [at, part] of parts.entries()) {
        // Most keys need little time, so one key may take more than its share.
        const timeoutMs = deadline.leftMs / Math.min(parts.length - at, MOST_SHARES);
        results.push(
          timeoutMs === 0 && at > 0
            ? { valid: "unknown", reason: `${TIMED_OUT}.` }
            : await checkWithinLimits(checker, part, { ...budget, timeoutMs }),
        );
      }
      const valid = worst(results.map((result) => result.valid));
      const unfinished =
        valid === true
          ? results.findIndex((result) => result.details?.incomplete !== undefined)
          : -1;
      const withFindings = results.findIndex((it) => it.valid === valid && it.findings?.length);
      const at =
        [unfinished, withFindings].find((each) => each >= 0) ??
        results.findIndex((result) => result.valid === valid);
      const { details, reason } = results[at] as CheckerResult;
      const name = `Key ${canonicalJson(parts[at]?.operations[0]?.invoke.key ?? null)}`;
      const setAside = results.flatMap((result) => result.setAside ?? []);
      const doubts = valid === false ? results.flatMap(doubtsOf).slice(0, 1) : [];
      return unlessUnread(history, {
        valid,
        ...(doubts.length > 0 && { doubts }),
        ...(reason !== undefined && { reason: valid === true ? reason : `${name}: ${reason}` }),
        // In an invalid result, the anomalies that other keys are allowed would read as failures.
        findings: results.flatMap((it) =>
          valid === false && it.valid !== false ? [] : (it.findings ?? []),
        ),
        ...(setAside.length > 0 && { setAside }),
        ...(details !== undefined && { details: withAllModels(details, results) }),
      });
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

/** One history per key with a successful operation, or just the first key's if none succeeded. Null without keys. */
export function partsOf(history: History): readonly History[] | null {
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
