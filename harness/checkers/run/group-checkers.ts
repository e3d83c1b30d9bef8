import { type ClientGroup, historyOfGroups, isLasting } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type CheckerResult, doubtsOf, withDoubts, worst } from "../../core/verdicts/verdict.ts";
import { checkSafely } from "../compose.ts";
import { countOutcomes } from "../health/stats.ts";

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
        const result = await checkSafely(idleAsGap(checker, group.workload), own, budget);
        // Faults can fill a short window. The groups that work for the whole run keep the verdict from being empty.
        const isExcused =
          result.valid === "unknown" && doubtsOf(result).length === 0 && !isLasting(group, plan);
        results.push(isExcused ? starved(group, name) : result);
      }
      return merged(results);
    },
  }));
}

/** If a checker is undecided only because too few operations succeeded, another run of the workload can make up for it. */
export function idleAsGap(checker: Checker, workload: string): Checker {
  const subject = subjectOf(checker.name, workload);
  return {
    ...checker,
    async check(history, budget) {
      const result = await checker.check(history, budget);
      const { covered = [], details = {}, gaps = [] } = result;
      const doubts = doubtsOf(result);
      if (doubts.length === 0) return { ...result, covered: [...covered, subject] };
      const isEmpty = countOutcomes(history).total.ok === 0;
      if (!(isEmpty || details.isIdle || details.acknowledged === 0)) return result;
      return withDoubts(
        result,
        [],
        [...gaps, ...doubts.map(({ reason }) => ({ subject, reason }))],
      );
    },
  };
}

function subjectOf(checker: string, workload: string): string {
  return `checker ${checker} of ${workload}`;
}

function starved({ fromMs, untilMs, workload }: ClientGroup, checker: string): CheckerResult {
  const message = `Too few operations of ${workload} succeeded between ${fromMs / 1_000} s and ${untilMs / 1_000} s.`;
  return {
    valid: true,
    notTested: [{ kind: "few-successes", subject: subjectOf(checker, workload), message }],
  };
}

/** The first of the worst results gives the reason and the details. */
function merged(results: readonly CheckerResult[]): CheckerResult {
  const valid = worst(results.map((it) => it.valid));
  const deciding = results.filter((it) => it.valid === valid);
  const findings = deciding.flatMap((it) => it.findings ?? []);
  const notTested = results.flatMap((it) => it.notTested ?? []);
  const covered = [...new Set(results.flatMap((it) => it.covered ?? []))];
  return withDoubts(
    { ...deciding[0], valid, ...(findings.length > 0 && { findings }), notTested, covered },
    results.flatMap(doubtsOf),
    results.flatMap((it) => it.gaps ?? []).filter(({ subject }) => !covered.includes(subject)),
  );
}
