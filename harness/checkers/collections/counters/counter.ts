import type { History } from "../../../core/history/history.ts";
import type { JsonObject } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import type { Checker } from "../../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../../../core/verdicts/render.ts";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
  whyNotSettled,
} from "../../consistency/convergence/settling.ts";
import { quantiles } from "../../consistency/staleness/quantiles.ts";
import { finalReadHint } from "../../final-reads.ts";
import { namedReason, verdictOn } from "../../findings.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { finalBounds, isWithin, type ReadBounds, readBounds } from "./bounds.ts";
import {
  type CounterAnomaly,
  impossibleValue,
  settledFindings,
  staleValue,
  wrongFinalValue,
} from "./counter-findings.ts";
import type { CounterHistory, CounterRead } from "./counter-history.ts";
import { counterHistories } from "./counter-history.ts";

export const COUNTER: NamedChecker = {
  name: "counter",
  summary: "every read of a counter is within the bounds that its adds allow",
  uses: ["claims"],
  create: ({ claimed }) => counterBounds({ claimed }),
};

export interface CounterOptions {
  /** The models that the system claims. Null means no-lost-writes and convergence. */
  readonly claimed: readonly ConsistencyModel[] | null;
  readonly settleMs?: number;
  /** Whether to check only the final value, so that earlier reads may, for example, count an add twice. */
  readonly mayWander?: boolean;
}

/**
 * Checks that reads of counters are within the bounds that the adds allow (based on Jepsen's `counter`).
 *
 * - Always: a read is within the range that the adds invoked before its completion can produce.
 * - linearizable, regular: a read counts all adds that were acknowledged before it started.
 * - no-lost-writes: settled reads count acknowledged adds once, and indeterminate adds at most once.
 * - convergence: settled reads agree, except for indeterminate adds.
 *
 * Bounds are necessary but not sufficient. Use the `linearizable` checker to decide linearizability.
 */
export function counterBounds(options: CounterOptions): Checker {
  const { claimed, mayWander = false, settleMs = SETTLE_MS } = options;
  return {
    name: "counter",
    anomalies: {
      "impossible-value":
        "A read returned a value that no combination of the preceding operations produces.",
    },
    async check(history) {
      const requirements = requirementsOf(claimed ?? ["no-lost-writes", "convergence"], mayWander);
      const analyses = analyze(history, settleMs);
      const findings = analyses.flatMap(findingsOf);
      const details = detailsOf(analyses, findings);
      const wrong = findings
        .filter(({ anomaly }) => requirements.forbidden.has(anomaly as CounterAnomaly))
        .map((draft) => renderFinding(draft, history));
      const why = `${whyNotSettled(healedAtNs(history), settleMs)}.${finalReadHint(history)}`;
      const unknownReason = whyInconclusive(analyses, requirements, why);
      return verdictOn(wrong, unknownReason, { details }, namedReason(wrong));
    },
  };
}

interface Requirements {
  readonly forbidden: ReadonlySet<CounterAnomaly>;
  readonly needsSettledReads: boolean;
}

function requirementsOf(models: readonly ConsistencyModel[], mayWander: boolean): Requirements {
  const isRecent = models.includes("linearizable") || models.includes("regular");
  const isDurable = isRecent || models.includes("no-lost-writes");
  const isConvergent = models.includes("linearizable") || models.includes("convergence");
  const forbidden: CounterAnomaly[] = mayWander ? [] : ["impossible-value"];
  if (isRecent) forbidden.push("stale-read");
  if (isDurable) forbidden.push("lost-write", "repeated-write", "wrong-total");
  if (isConvergent) forbidden.push("divergence");
  return {
    forbidden: new Set(forbidden),
    needsSettledReads: !isRecent && (isDurable || isConvergent),
  };
}

interface Analysis {
  readonly counter: CounterHistory;
  readonly bounds: readonly ReadBounds[];
  readonly settled: readonly CounterRead[];
  /** Whether the reads show the outcome of every acknowledged add. */
  readonly isConclusive: boolean;
}

function analyze(history: History, settleMs: number): readonly Analysis[] {
  const healedNs = healedAtNs(history);
  return counterHistories(history).map((counter) => {
    const { settledNs } = restOf(healedNs, counter.lastChangeNs, settleMs);
    const lastAdd = counter.adds.reduce(
      (last, { callLine, endLine }) =>
        Math.max(last, Number.isFinite(endLine) ? endLine : callLine),
      -1,
    );
    const settled = counter.reads.filter(
      ({ callLine, callNs, isFinal }) => callNs >= settledNs || (isFinal && callLine > lastAdd),
    );
    const isConclusive = settled.length > 0 || isAllThere(counter);
    return { counter, bounds: readBounds(counter), settled, isConclusive };
  });
}

/** Whether the reads after the last add already count all acknowledged adds, so that no settling is needed. */
function isAllThere({ adds, lastChangeNs, reads }: CounterHistory): boolean {
  const total = finalBounds(adds);
  const last = reads.filter(({ callNs }) => callNs >= lastChangeNs);
  return last.length > 0 && last.every((read) => isWithin(read, total));
}

function findingsOf({ counter, bounds, settled }: Analysis): readonly DraftFinding[] {
  const settledReads = new Set(settled);
  const perRead = counter.reads.flatMap((read, at) => {
    const { possible, recent } = bounds[at] as ReadBounds;
    const isEarlyFinal = read.isFinal && !settledReads.has(read);
    const wrongValue = isEarlyFinal ? wrongFinalValue : staleValue;
    return impossibleValue(counter, read, possible) ?? wrongValue(counter, read, recent) ?? [];
  });
  return [...settledFindings(counter, settled), ...perRead];
}

function whyInconclusive(
  analyses: readonly Analysis[],
  { needsSettledReads }: Requirements,
  why: string,
): string | null {
  const acknowledged = analyses.filter(({ counter }) => acknowledgedCount(counter) > 0);
  if (acknowledged.length === 0) return "No add was acknowledged.";
  if (!acknowledged.some(({ counter }) => isReadAfterAnAdd(counter)))
    return "No read succeeded after an acknowledged add, so nothing was tested.";
  const open = acknowledged.filter(({ isConclusive }) => !isConclusive);
  if (!needsSettledReads || open.length === 0) return null;
  return `Cannot check ${open.length} of ${plural(acknowledged.length, "counter")} for lost writes: ${why}`;
}

function isReadAfterAnAdd({ adds, reads }: CounterHistory): boolean {
  const first = adds.find(({ endLine }) => Number.isFinite(endLine));
  return first !== undefined && reads.some(({ endLine }) => endLine > first.callLine);
}

function acknowledgedCount({ adds }: CounterHistory): number {
  return adds.filter(({ endLine }) => endLine !== Number.POSITIVE_INFINITY).length;
}

function detailsOf(analyses: readonly Analysis[], findings: readonly DraftFinding[]): JsonObject {
  const count = (anomaly: CounterAnomaly) =>
    findings.filter((one) => one.anomaly === anomaly).length;
  const shortfalls = analyses.flatMap(({ counter, bounds }) =>
    counter.reads.map(({ value }, at) =>
      Math.max(0, Number((bounds[at] as ReadBounds).recent.low - value)),
    ),
  );
  return {
    counters: analyses.length,
    attempted: analyses.reduce((sum, { counter }) => sum + counter.adds.length, 0),
    acknowledged: analyses.reduce((sum, { counter }) => sum + acknowledgedCount(counter), 0),
    reads: shortfalls.length,
    settledReads: analyses.reduce((sum, { settled }) => sum + settled.length, 0),
    stale: count("stale-read"),
    impossible: count("impossible-value"),
    divergent: count("divergence"),
    shortfall: quantiles(shortfalls),
  };
}
