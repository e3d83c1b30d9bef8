import type { History } from "../../core/history/history.ts";
import { typeInWorkload } from "../../core/history/recovery-status.ts";
import { wasServed } from "../../core/history/served.ts";
import { groupOfProcess, isLasting } from "../../core/plans/client-groups.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import type { OutcomeCounts, VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import type { NamedChecker } from "../named-checker.ts";
import { unsupportedKinds } from "./unsupported.ts";
import { usualError } from "./usual-error.ts";

export const STATS: NamedChecker = {
  name: "stats",
  summary: "each type of operation succeeded at least once",
  create: () => stats(),
};

export interface StatsOptions {
  /** If true, an operation type may have no successes. */
  readonly mayBeFruitless?: boolean;
  /** Each workload of the plan has its own operation types. */
  readonly plan?: Plan;
}

/** With fewer requests, faults or chance can explain that none was served. */
const FAIR_TRIAL = 20;

/** The operations of one type in one workload. */
interface Trial {
  readonly f: string;
  readonly workload: string | undefined;
  readonly rows: number[];
  /** Whether a group that works until the end of the run sent one. */
  isLasting: boolean;
}

/**
 * Counts operations by outcome. If no operation of some type succeeded, the result is unknown, unless the system
 * reports that type as unsupported and other types succeeded. Jepsen's `stats` reports invalid in this case, but an
 * untested operation is no evidence of a bug.
 */
export function stats(options: StatsOptions = {}): Checker {
  return {
    name: "stats",
    async check(history) {
      const { total, byF } = countOutcomes(history);
      const kindsOfOps = Object.entries(byF).map(([f, counts]) => [f, { ...counts }] as const);
      const details = { total: { ...total }, byF: Object.fromEntries(kindsOfOps) };
      if (total.invoked === 0)
        return { valid: "unknown", reason: "No operation was invoked.", details };
      if (options.mayBeFruitless) return { valid: true, details };
      const trials = trialsIn(history, options.plan);
      const neverOk = trials.filter(({ rows }) =>
        rows.every((row) => history.columns.outcome(row) !== "ok"),
      );
      const covered = trials.filter((it) => !neverOk.includes(it)).map(subjectOf);
      const unsupported = unsupportedKinds(history);
      const missed = neverOk.filter(({ f }) => !(total.ok > 0 && unsupported.has(f)));
      const decisive = missed.filter(
        (it) => total.ok === 0 || it.isLasting || wasFair(it, history),
      );
      const reasonFor = (some: readonly Trial[]): string => {
        const kinds = some.map(
          ({ f, rows, workload }) =>
            `'${f}'${options.plan?.groups ? ` of ${workload}` : ""} (${rows.length} invoked)`,
        );
        const those = some.flatMap(({ rows }) => rows.map((row) => history.operationAt(row)));
        return `No operation of type ${kinds.join(", ")} succeeded.${usualError(those)}`;
      };
      const notTested = missed
        .filter((it) => !decisive.includes(it))
        .map(
          (it): NotTested => ({
            kind: "few-successes",
            subject: subjectOf(it),
            message: reasonFor([it]),
          }),
        );
      const facts = {
        details,
        ...(options.plan && { covered }),
        ...(notTested.length > 0 && { notTested }),
      };
      if (decisive.length === 0) return { valid: true, ...facts };
      // No other run makes up for a cluster that served nothing at all.
      const gaps =
        total.ok > 0 && decisive.map((it) => ({ subject: subjectOf(it), reason: reasonFor([it]) }));
      return { valid: "unknown", reason: reasonFor(decisive), ...(gaps && { gaps }), ...facts };
    },
  };
}

function trialsIn({ columns, lines }: History, plan: Plan | undefined): readonly Trial[] {
  const trials = new Map<string, Trial>();
  for (let row = 0; row < columns.count; row++) {
    const group = plan?.groups && groupOfProcess(plan, lines.process(columns.invoke(row)));
    const [f, workload] = [columns.f(row), (group ?? plan)?.workload];
    const type = typeInWorkload(f, group?.workload);
    const trial = trials.get(type) ?? { f, workload, rows: [], isLasting: false };
    trials.set(type, trial);
    // One success settles a trial, which keeps the memory of a long history small.
    const last = trial.rows.at(-1);
    if (last === undefined || columns.outcome(last) !== "ok") trial.rows.push(row);
    trial.isLasting ||= !group || isLasting(group, plan);
  }
  return [...trials.values()];
}

function subjectOf({ f, workload }: Trial): string {
  return `operation ${typeInWorkload(f, workload)}`;
}

/** Faults can fill the short window of a group. Its failures count only if other requests than reads succeeded meanwhile. */
function wasFair({ rows }: Trial, history: History): boolean {
  const { columns } = history;
  const isServed = rows.some((row) =>
    wasServed(history.operationAt(row).completion ?? { type: "info" }),
  );
  let others = 0;
  for (let row = rows[0] ?? 0; row < (rows.at(-1) ?? 0); row++)
    if (columns.outcome(row) === "ok" && columns.f(row) !== "read") others++;
  return !isServed && Math.min(rows.length, others) >= FAIR_TRIAL;
}

/** Counts client operations by outcome, in total and by `f`. Incomplete operations count only as `invoked`. */
export function countOutcomes(history: History): VerdictDocument["ops"] {
  return history.view(countIn);
}

type Counts = { -readonly [K in keyof OutcomeCounts]: OutcomeCounts[K] };

function countIn({ columns, lines }: History): VerdictDocument["ops"] {
  const total = noCounts();
  const byCode = lines.fNames.map(noCounts);
  const byF: [string, Counts][] = [];
  for (let row = 0; row < columns.count; row++) {
    const own = byCode[lines.fCode(columns.invoke(row))] as Counts;
    if (own.invoked === 0) byF.push([columns.f(row), own]);
    count(columns.outcome(row), total);
    count(columns.outcome(row), own);
  }
  return { total, byF: Object.fromEntries(byF) };
}

function noCounts(): Counts {
  return { invoked: 0, ok: 0, fail: 0, info: 0 };
}

function count(outcome: string, counts: Counts): void {
  counts.invoked++;
  if (outcome === "ok") counts.ok++;
  else if (outcome === "fail") counts.fail++;
  else if (outcome === "info") counts.info++;
}
