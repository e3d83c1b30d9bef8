import { type ClientGroup, historyOfGroups } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type CheckerResult, worst } from "../../core/verdicts/verdict.ts";
import { checkSafely } from "../compose.ts";

export interface GroupCheckers {
  readonly group: ClientGroup;
  readonly checkers: readonly Checker[];
}

/** Checks each group's part of the history. Checkers of one name share a result, so that failures keep their names. */
export function groupCheckers(plan: Plan, groups: readonly GroupCheckers[]): readonly Checker[] {
  const all = groups.flatMap(({ checkers, group }) =>
    checkers.map((checker) => ({ checker, group })),
  );
  return [...new Set(all.map(({ checker }) => checker.name))].map((name) => ({
    name,
    async check(history, budget) {
      const results: CheckerResult[] = [];
      for (const { checker, group } of all.filter((it) => it.checker.name === name)) {
        const own = historyOfGroups(history, plan, (it) => it === group);
        const result = await checkSafely(checker, own, budget);
        const { acknowledged, isIdle } = result.details ?? {};
        const isEmpty =
          isIdle ||
          acknowledged === 0 ||
          !own.columns.some((row) => own.columns.outcome(row) === "ok");
        // Faults can fill a short window. The groups that work for the whole run keep the verdict from being empty.
        const isExcused = result.valid === "unknown" && isEmpty && group.untilMs < plan.timeLimitMs;
        results.push(isExcused ? starved(group) : result);
      }
      return merged(results);
    },
  }));
}

function starved({ fromMs, untilMs, workload }: ClientGroup): CheckerResult {
  const message = `Too few operations of ${workload} succeeded between ${fromMs / 1_000} s and ${untilMs / 1_000} s.`;
  return { valid: true, notTested: [{ kind: "few-successes", message }] };
}

/** The first of the worst results gives the reason and the details. */
function merged(results: readonly CheckerResult[]): CheckerResult {
  const valid = worst(results.map((it) => it.valid));
  const deciding = results.filter((it) => it.valid === valid);
  const findings = deciding.flatMap((it) => it.findings ?? []);
  const notTested = results.flatMap((it) => it.notTested ?? []);
  return { ...deciding[0], valid, ...(findings.length > 0 && { findings }), notTested };
}
