// What a cluster's hunt found, and its verdict.

import { faultSubject } from "../../checkers/check-run.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { countOf } from "../../core/text/numbers.ts";
import type { Validity } from "../../core/verdicts/verdict.ts";
import type { CodeCoverage } from "../code-coverage/summary.ts";
import type { Tally, UnknownRun } from "../tally.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { ClusterRun } from "./cluster-run.ts";
import type { ClusterFind } from "./findings/findings.ts";
import type { PlannedRun, Search } from "./search.ts";

/** It grows while the hunt runs. */
export interface ClusterOutcome {
  readonly hunt: ClusterHunt;
  /** The plan without any variation, and with all faults that the hunt may use. */
  readonly usual: Plan;
  readonly search: Pick<Search, "curve" | "faults" | "isAudited" | "restingFaults" | "workloads">;
  /** Has the hunt's page and its store. */
  readonly folder: string;
  readonly tally: Tally;
  readonly runs: (ClusterRun & { readonly planned: PlannedRun })[];
  /** The behaviors and I/O sites that some entry of `runs` has. */
  readonly seen: Set<string>;
  /** The simulated seeds in which a thread spun. They are not among the runs. */
  readonly skipped: UnknownRun[];
  finds: readonly ClusterFind[];
  elapsedMs: number;
  /** Set when the search is over. */
  code?: CodeCoverage | null | undefined;
}

/** Keeps only what the reports need, because a hunt can have many thousands of runs. */
export function addRun({ runs, seen }: ClusterOutcome, run: ClusterRun, planned: PlannedRun): void {
  const isNew = (name: string): boolean => seen.size < seen.add(name).size;
  const behaviors = run.observation.behaviors.filter((it) => isNew(it.kind + it.text));
  const sites = run.observation.sites.filter((it) =>
    isNew(`${it.call} ${it.file} ${it.crashes > 0}`),
  );
  const { phases: _, stepper: _stepper, ...plan } = planned.plan;
  const phases = planned.phases.map((it) => ({ ...it, episodes: [], choices: [] }));
  const observation = { ...run.observation, behaviors, sites };
  runs.push({ ...run, failures: [], observation, planned: { ...planned, phases, plan } });
}

export function verdictOf(outcome: ClusterOutcome): { valid: Validity; reason: string } {
  const { finds, runs, search, skipped, tally, usual } = outcome;
  const all = `${countOf(tally.seeds, "run")}, ${countOf(tally.operations, "operation")}`;
  // A run whose files were lost has no find.
  const length = finds.filter((it) => it.isViolation).length || tally.violations;
  if (length > 0)
    return { valid: false, reason: `Found ${countOf(length, "violation")} in ${all}.` };
  const none = `No ${tally.known.size > 0 ? "new " : ""}violation found in ${all}`;
  const unknown = (why: string) => ({ valid: "unknown", reason: `${none}, but ${why}.` }) as const;
  if (runs.length === 0) return unknown("no run was completed");
  if (skipped.length > runs.length) return unknown("a thread spun in most seeds");
  const own = runs.find((it) => it.ownFailure)?.ownFailure;
  if (own) return { valid: "unknown", reason: `${own} ${none}.` };
  if (tally.unknownKinds.size > 0) return unknown("some runs were UNKNOWN");
  // A fault that the user named must be tested. Of the others, a short hunt can try only some.
  const missing = [...search.faults].filter((it) => !tally.covered.has(faultSubject(it)));
  if (missing.length > 0 && (!usual.optionalFaults || missing.length === search.faults.size))
    return unknown(`no run tested these faults: ${missing.map(displayFaultName).join(", ")}`);
  if (tally.isAllCutShort) return unknown("a known failure ended every run");
  if (tally.isInconclusive)
    return unknown(`no run tested: ${tally.openGaps.map((it) => it.subject).join(", ")}`);
  return { valid: true, reason: `${none}.` };
}

export function neverInjected({ runs, search }: ClusterOutcome): readonly string[] {
  return [...search.faults]
    .filter((name) => !runs.some((it) => it.observation.faults.some(({ fault }) => fault === name)))
    .map(displayFaultName);
}

/** The first doubt of each run, unless lack of CPU excuses it. */
export function doubtsOf({ runs, tally }: ClusterOutcome) {
  return runs.flatMap(({ planned, summary }) => {
    const reason = summary.evidence
      ? summary.evidence.doubt
      : summary.valid === "unknown" && summary.reason;
    return reason && (!summary.isIdle || tally.hasTooManyIdle)
      ? { seed: planned.plan.seed, reason }
      : [];
  });
}

/** What the runs list as not tested and no other run made up for, with the number of runs that list it. */
export function notTestedOf({ runs, tally }: ClusterOutcome) {
  const kinds = new Map<string, { kind: string; message: string; seeds: Set<number> }>();
  const told = new Set([...tally.covered, ...tally.openGaps.map((it) => it.subject)]);
  for (const { planned, summary } of runs)
    for (const { kind, message, subject } of summary.evidence?.notTested ?? []) {
      if (subject !== undefined && told.has(subject)) continue;
      // The summary has one line for all faults that never took effect.
      if (kind === "fault-not-injected" && message.endsWith("never started.")) continue;
      // Counts and times vary between runs, but the names of assertions and programs have numbers too.
      const key =
        subject ??
        (kind === "assertion"
          ? message
          : message.replaceAll(/\bn?\d+| \(.*|\. .*| did not reach .*/gs, ""));
      const entry = kinds.get(key) ?? { kind, message, seeds: new Set() };
      entry.seeds.add(planned.plan.seed);
      kinds.set(key, entry);
    }
  return [...kinds.values()].map(({ seeds, ...it }) => ({ ...it, runs: seeds.size }));
}
