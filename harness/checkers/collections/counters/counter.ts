import type { ConsistencyModel } from "../../../core/consistency.ts";
import type { History } from "../../../core/history.ts";
import type { JsonObject } from "../../../core/json.ts";
import { type DraftFinding, renderFinding } from "../../../core/render.ts";
import type { Checker } from "../../checker.ts";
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
  summary: "values of counters lie between what their adds allow",
  uses: ["claims"],
  create: ({ claimed }) => counterBounds({ claimed }),
};

export interface CounterOptions {
  /** What the system promises; null: that what was acknowledged stays, and that replicas come to agree. */
  readonly claimed: readonly ConsistencyModel[] | null;
  readonly settleMs?: number;
  /** Only the end counts: a read on the way there may show anything, as where an add is counted twice for a moment. */
  readonly mayWander?: boolean;
}

/**
 * Whether the values of counters lie between what their adds allow (after Jepsen's `counter`).
 *
 * - Under every claim: no read shows more, or less, than the adds that had begun when it ended could make.
 * - Where reads are promised to be recent (linearizable, regular): each read counts all adds acknowledged before it began.
 * - Where nothing may be lost: settled reads count all acknowledged adds once, and those without an answer at most once.
 * - Where convergence is promised: settled reads agree, but for adds without an answer.
 *
 * Bounds are necessary, not sufficient: that a counter is linearizable is for the checker of that name to say.
 */
export function counterBounds(options: CounterOptions): Checker {
  const { claimed, mayWander = false, settleMs = SETTLE_MS } = options;
  return {
    name: "counter",
    anomalies: {
      "impossible-value":
        "A read showed a value that no combination of the operations before it makes.",
    },
    async check(history) {
      const demands = demandsOf(claimed ?? ["no-lost-writes", "convergence"], mayWander);
      const surveys = surveysOf(history, settleMs);
      const findings = surveys.flatMap(findingsOf);
      const details = detailsOf(surveys, findings);
      const wrong = findings
        .filter(({ anomaly }) => demands.forbidden.has(anomaly as CounterAnomaly))
        .map((draft) => renderFinding(draft, history));
      const why = `${whyNotSettled(healedAtNs(history), settleMs)}.${finalReadHint(history)}`;
      const doubt = doubtAbout(surveys, demands, why);
      return verdictOn(wrong, doubt, { details }, namedReason(wrong));
    },
  };
}

interface Demands {
  readonly forbidden: ReadonlySet<CounterAnomaly>;
  readonly needsSettledReads: boolean;
}

function demandsOf(models: readonly ConsistencyModel[], mayWander: boolean): Demands {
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

interface Survey {
  readonly counter: CounterHistory;
  readonly bounds: readonly ReadBounds[];
  readonly settled: readonly CounterRead[];
  /** Whether reads tell what became of all that was acknowledged. */
  readonly isAnswered: boolean;
}

function surveysOf(history: History, settleMs: number): readonly Survey[] {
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
    const isAnswered = settled.length > 0 || isAllThere(counter);
    return { counter, bounds: readBounds(counter), settled, isAnswered };
  });
}

/** Whether reads after the last change show all that was acknowledged: what is there needs no more time to come. */
function isAllThere({ adds, lastChangeNs, reads }: CounterHistory): boolean {
  const total = finalBounds(adds);
  const last = reads.filter(({ callNs }) => callNs >= lastChangeNs);
  return last.length > 0 && last.every((read) => isWithin(read, total));
}

function findingsOf({ counter, bounds, settled }: Survey): readonly DraftFinding[] {
  const settledReads = new Set(settled);
  const perRead = counter.reads.flatMap((read, at) => {
    const { possible, recent } = bounds[at] as ReadBounds;
    const isEarlyFinal = read.isFinal && !settledReads.has(read);
    const wrongValue = isEarlyFinal ? wrongFinalValue : staleValue;
    return impossibleValue(counter, read, possible) ?? wrongValue(counter, read, recent) ?? [];
  });
  return [...settledFindings(counter, settled), ...perRead];
}

function doubtAbout(
  surveys: readonly Survey[],
  { needsSettledReads }: Demands,
  why: string,
): string | null {
  const acknowledged = surveys.filter(({ counter }) => acknowledgedCount(counter) > 0);
  if (acknowledged.length === 0) return "No add was acknowledged.";
  if (!acknowledged.some(({ counter }) => isReadAfterAnAdd(counter)))
    return "No read succeeded after an acknowledged add, so nothing was tested.";
  const open = acknowledged.filter(({ isAnswered }) => !isAnswered);
  if (!needsSettledReads || open.length === 0) return null;
  return `Whether anything was lost is not known of ${open.length} of ${acknowledged.length} counters: ${why}`;
}

function isReadAfterAnAdd({ adds, reads }: CounterHistory): boolean {
  const first = adds.find(({ endLine }) => Number.isFinite(endLine));
  return first !== undefined && reads.some(({ endLine }) => endLine > first.callLine);
}

function acknowledgedCount({ adds }: CounterHistory): number {
  return adds.filter(({ endLine }) => endLine !== Number.POSITIVE_INFINITY).length;
}

function detailsOf(surveys: readonly Survey[], findings: readonly DraftFinding[]): JsonObject {
  const count = (anomaly: CounterAnomaly) =>
    findings.filter((one) => one.anomaly === anomaly).length;
  const shortfalls = surveys.flatMap(({ counter, bounds }) =>
    counter.reads.map(({ value }, at) =>
      Math.max(0, Number((bounds[at] as ReadBounds).recent.low - value)),
    ),
  );
  return {
    counters: surveys.length,
    attempted: surveys.reduce((sum, { counter }) => sum + counter.adds.length, 0),
    acknowledged: surveys.reduce((sum, { counter }) => sum + acknowledgedCount(counter), 0),
    reads: shortfalls.length,
    settledReads: surveys.reduce((sum, { settled }) => sum + settled.length, 0),
    stale: count("stale-read"),
    impossible: count("impossible-value"),
    divergent: count("divergence"),
    shortfall: quantiles(shortfalls),
  };
}
