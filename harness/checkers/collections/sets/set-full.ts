import type { History } from "../../../core/history/history.ts";
import { NS_PER_MS, type TimeNs } from "../../../core/ids.ts";
import { canonicalJson, type JsonObject } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import type { Checker } from "../../../core/verdicts/checker.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding, renderText } from "../../../core/verdicts/render.ts";
import { opRef, text } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import {
  healedAtNs,
  restOf,
  SETTLE_MS,
  whyNotSettled,
} from "../../consistency/convergence/settling.ts";
import { quantiles } from "../../consistency/staleness/quantiles.ts";
import { finalReadHint } from "../../final-reads.ts";
import { namedReason, verdictOn, withLostWrites } from "../../findings.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { type ElementOutcome, elementOutcomes } from "./element-outcomes.ts";
import {
  divergentElement,
  duplicatedElements,
  lostElement,
  type SetAnomaly,
  staleRead,
  unexpectedElement,
} from "./set-findings.ts";
import { type SetHistory, type SetRead, setHistories } from "./set-history.ts";

export const SET_FULL: NamedChecker = {
  name: "set-full",
  summary: "classifies each element added to a set as stable, lost, stale or divergent",
  uses: ["claims", "allowDuplicates"],
  create: ({ allowDuplicates, claimed }) => setFull({ allowDuplicates, claimed }),
};

const MOST_NAMED = 10;

export interface SetFullOptions {
  /** The models that the system claims. Null means no-lost-writes and convergence. */
  readonly claimed: readonly ConsistencyModel[] | null;
  /** Whether a read may return an element more than once. Default: false. */
  readonly allowDuplicates?: boolean | undefined;
  readonly settleMs?: number;
}

/**
 * Classifies each element of a grow-only set, and measures how long it took to become visible. Based on
 * Jepsen's `set-full`, with settled reads in place of the last read. An element is known once its add is
 * acknowledged or a read returns it.
 *
 * - `stable`: returned by a read that started after all reads that miss it. Its latency is the time from
 *   becoming known to the start of the last read that misses it, or 0.
 * - `lost`: acknowledged, but in no settled read. Violates no-lost-writes.
 * - `divergent`: in some settled reads but not in others. Violates convergence.
 * - `stale`: missing from a read that started after it was known. Violates safe and stronger models.
 * - `neverRead`: acknowledged, but no read started afterward.
 *
 * Returning an element twice, without an add, or after a failed add is a violation under every model.
 */
export function setFull({
  allowDuplicates,
  claimed,
  settleMs = SETTLE_MS,
}: SetFullOptions): Checker {
  return {
    name: "set-full",
    async check(history) {
      const requirements = requirementsOf(claimed ?? ["no-lost-writes", "convergence"]);
      const analyses = analyze(history, settleMs);
      const findings = analyses.flatMap((analysis) => findingsOf(analysis, requirements));
      const details = detailsOf(analyses, findings);
      const wrong = findings
        .filter(({ anomaly }) => requirements.forbidden.has(anomaly as SetAnomaly))
        .filter(({ anomaly }) => !(allowDuplicates && anomaly === "duplicated-element"))
        .map((draft) => renderFinding(draft, history));
      const why = `${whyNotSettled(healedAtNs(history), settleMs)}.${finalReadHint(history)}`;
      const unknownReason = whyInconclusive(analyses, requirements, why, history);
      const reason = `${namedReason(wrong)}${duplicatesHint(wrong, history)}`;
      const result = verdictOn(wrong, unknownReason, { details }, reason);
      const lost = wrong.filter(({ anomaly }) => anomaly === "lost-write").length;
      if (result.valid !== true || details.lost === 0)
        return withLostWrites(result, { lost, acknowledged: Number(details.acknowledged) });
      return {
        valid: true,
        reason: `${details.lost} of ${plural(Number(details.acknowledged), "acknowledged write")} ${details.lost === 1 ? "was" : "were"} lost. The system does not claim no-lost-writes.`,
        details: { ...details, models: { "no-lost-writes": false } },
      };
    },
  };
}

function duplicatesHint(violations: readonly Finding[], { operations }: History): string {
  const hasDuplicates = violations.some(({ anomaly }) => anomaly === "duplicated-element");
  if (!hasDuplicates || !operations.some(({ invoke }) => invoke.f === "broadcast")) return "";
  return " The duplicate is real, but Maelstrom accepts duplicates. To accept them too, check the history file with --allow-duplicates.";
}

interface Requirements {
  readonly forbidden: ReadonlySet<SetAnomaly>;
  /** Whether an element becomes mandatory for later reads once it is read, or only once it is acknowledged. */
  readonly knownBy: "reads" | "acknowledgement";
  readonly needsSettledReads: boolean;
}

/** Applies register models to a set by treating each element as a register that is written once. */
function requirementsOf(models: readonly ConsistencyModel[]): Requirements {
  const has = (...names: readonly ConsistencyModel[]) =>
    names.some((name) => models.includes(name));
  const isRecent = has("linearizable", "regular", "safe");
  const isDurable = isRecent || has("no-lost-writes");
  const isConvergent = isRecent || has("convergence");
  const forbidden: SetAnomaly[] = ["thin-air-read", "aborted-read", "duplicated-element"];
  if (isRecent) forbidden.push("stale-read");
  if (isDurable) forbidden.push("lost-write");
  if (isConvergent) forbidden.push("divergence");
  return {
    forbidden: new Set(forbidden),
    knownBy: has("linearizable") ? "reads" : "acknowledgement",
    // If reads must be up to date, the first read that misses an element is already a violation.
    needsSettledReads: !isRecent && (isDurable || isConvergent),
  };
}

interface Analysis {
  readonly set: SetHistory;
  readonly outcomes: readonly ElementOutcome[];
  /** Whether the reads show the outcome of every acknowledged add. */
  readonly isConclusive: boolean;
}

function analyze(history: History, settleMs: number): readonly Analysis[] {
  const healedNs = healedAtNs(history);
  return setHistories(history).map((set) => {
    const rest = restOf(healedNs, set.lastChangeNs, settleMs);
    const outcomes = elementOutcomes(set, rest);
    const lastAdd = set.addings.reduce(
      (last, each) => Math.max(last, each.acknowledged?.line ?? -1),
      -1,
    );
    const hasSettledReads = set.reads.some(
      ({ call, isFinal }) => call.ns >= rest.settledNs || (isFinal && call.line > lastAdd),
    );
    return { set, outcomes: outcomes, isConclusive: hasSettledReads || isAllThere(set, outcomes) };
  });
}

/** Whether the reads after the last add already have all acknowledged elements, so that no settling is needed. */
function isAllThere(
  { lastChangeNs, reads }: SetHistory,
  outcomes: readonly ElementOutcome[],
): boolean {
  const isLast = ({ call }: SetRead) => call.ns >= lastChangeNs;
  return (
    reads.some(isLast) &&
    outcomes.every(
      (outcome) => !isAcknowledged(outcome) || !outcome.lastAbsent || !isLast(outcome.lastAbsent),
    )
  );
}

function findingsOf(
  { set, outcomes }: Analysis,
  { knownBy }: Requirements,
): readonly DraftFinding[] {
  const perElement = outcomes.flatMap((outcome) => {
    const worst =
      unexpectedElement(set, outcome) ??
      lostElement(set, outcome) ??
      divergentElement(set, outcome);
    const known = knownBy === "reads" ? knownAt(outcome) : outcome.adding.acknowledged;
    return worst ?? staleRead(set, outcome, known) ?? [];
  });
  return [...duplicatedElements(set), ...perElement];
}

/** When the element was first known to be in the set. */
function knownAt({ adding: { acknowledged }, firstSeen }: ElementOutcome) {
  if (acknowledged === null || firstSeen === null) return acknowledged ?? firstSeen;
  return acknowledged.line < firstSeen.line ? acknowledged : firstSeen;
}

function whyInconclusive(
  analyses: readonly Analysis[],
  { needsSettledReads }: Requirements,
  why: string,
  history: History,
): string | null {
  const acknowledged = analyses.filter(({ outcomes }) => outcomes.some(isAcknowledged));
  if (acknowledged.length === 0) return "No add was acknowledged.";
  if (!acknowledged.some(({ set }) => isReadAfterAnAdd(set)))
    return "No read succeeded after an acknowledged add, so nothing was tested.";
  const open = acknowledged.filter(({ isConclusive }) => !isConclusive);
  if (!needsSettledReads || open.length === 0) return null;
  return `Cannot check ${open.length} of ${plural(acknowledged.length, "set")} for lost elements: ${why}${missingElements(open, history)}`;
}

/** Names the acknowledged elements that the last read lacks, those that have been missing longest first. */
function missingElements(analyses: readonly Analysis[], history: History): string {
  const missing = analyses
    .flatMap(({ outcomes, set: { key } }) =>
      outcomes.flatMap((outcome) => {
        const { adding, lastAbsent: read } = outcome;
        const since = adding.acknowledged;
        if (since === null || read === null || read.call.line < since.line || isStable(outcome))
          return [];
        const name = `${canonicalJson(adding.element)}${key === undefined ? "" : ` of key ${canonicalJson(key)}`}`;
        return { name, since, read: read.call, ageNs: read.call.ns - since.ns };
      }),
    )
    .sort((a, b) => b.ageNs - a.ageNs);
  const [first, ...others] = missing;
  if (first === undefined) return "";
  const age = history.facts.hasTimes ? `${Math.round(first.ageNs / NS_PER_MS)} ms ` : "";
  const names = others.slice(0, MOST_NAMED).map(({ name }) => name);
  const more = others.length > MOST_NAMED ? ` and ${others.length - MOST_NAMED} more` : "";
  const rest = others.length === 0 ? "" : ` Also missing: ${names.join(", ")}${more}.`;
  return renderText(
    text` Element ${first.name} was acknowledged (${opRef(first.since.line)}), but is missing from the last read (${opRef(first.read.line)}), ${age}later.${rest}`,
    history,
  );
}

function isReadAfterAnAdd({ addings, reads }: SetHistory): boolean {
  const lastEnd = reads.reduce((last, { end }) => Math.max(last, end.line), -1);
  return addings.some(
    ({ acknowledged }) => acknowledged !== null && acknowledged.callLine < lastEnd,
  );
}

function isAcknowledged({ adding }: ElementOutcome): boolean {
  return adding.acknowledged !== null;
}

function detailsOf(analyses: readonly Analysis[], findings: readonly DraftFinding[]): JsonObject {
  const outcomes = analyses.flatMap((analysis) => analysis.outcomes);
  const count = (anomaly: SetAnomaly) => findings.filter((one) => one.anomaly === anomaly).length;
  const stable = outcomes.filter(isStable);
  const gone = outcomes.filter(
    (outcome) => !isStable(outcome) && outcome.lastAbsent && outcome.lastPresent,
  );
  const later = (outcome: ElementOutcome, line: number) => line > (knownAt(outcome)?.line ?? 0);
  return {
    attempted: outcomes.filter(({ adding }) => adding.called ?? adding.failed).length,
    acknowledged: outcomes.filter(isAcknowledged).length,
    stable: stable.length,
    neverRead: outcomes.filter(
      (outcome) =>
        isAcknowledged(outcome) &&
        ![outcome.lastPresent, outcome.lastAbsent].some(
          (read) => read && later(outcome, read.call.line),
        ),
    ).length,
    lost: count("lost-write"),
    divergent: count("divergence"),
    stale: count("stale-read"),
    duplicated: count("duplicated-element"),
    unexpected: count("thin-air-read") + count("aborted-read"),
    stableLatencyMs: quantiles(
      stable.map((outcome) => latencyMs(outcome, outcome.lastAbsent?.call.ns)),
    ),
    lostLatencyMs: quantiles(
      gone.map((outcome) => latencyMs(outcome, outcome.lastPresent?.call.ns)),
    ),
  };
}

function isStable({ lastPresent, lastAbsent }: ElementOutcome): boolean {
  return lastPresent !== null && lastPresent.call.line > (lastAbsent?.call.line ?? -1);
}

/** The time from when the element became known until `untilNs`, or 0 if that is negative. */
function latencyMs(outcome: ElementOutcome, untilNs: TimeNs | undefined): number {
  const known = knownAt(outcome);
  if (known === null || untilNs === undefined) return 0;
  return Math.max(0, untilNs - known.ns) / NS_PER_MS;
}
