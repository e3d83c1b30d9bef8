import { faultRecords } from "../../core/faults/faults.ts";
import { beforeFinalReads } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes, notedLines } from "../../core/history/notes.ts";
import { linesByType } from "../../core/history/operation-types.ts";
import { NS_PER_S, roundedMs, type TimeNs } from "../../core/ids.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import type { NamedChecker } from "../named-checker.ts";
import {
  downtimesOf,
  longer,
  longestOutage,
  type Outage,
  worstOutage,
} from "./availability-outage.ts";
import { type Recovery, recoveries } from "./availability-recovery.ts";
import { checkRecovery, type RecoveryRules } from "./did-not-recover.ts";
import { neverRecovered } from "./never-recovered.ts";
import { checkResponsiveness, type ResponsivenessRules } from "./responsiveness.ts";
import { countOutcomes } from "./stats.ts";
import { stuckNode } from "./stuck.ts";
import { unreadableKey } from "./unreadable-key.ts";

export const AVAILABILITY: NamedChecker = {
  name: "availability",
  summary: "fraction of operations that succeeded, longest outage, recovery time after healing",
  create: () => availability(),
};

/** A history of more seconds than this is reported in intervals of several seconds. */
const MAX_INTERVALS = 3_600;

export interface AvailabilityOptions extends RecoveryRules {
  /** What the system must do while no fault is active. Default: nothing. */
  readonly responsiveness?: ResponsivenessRules | undefined;
  /** All nodes, so that a time in which all were stopped counts as an outage. Default: only operations show outages. */
  readonly nodes?: readonly string[];
  /** The nodes by role, so that an outage lasts as long as a whole role is stopped, even if clients send no more. */
  readonly roles?: Readonly<Record<string, readonly string[]>> | undefined;
}

/**
 * Measures the fraction of successful operations, the longest outage, and the recovery time after heals. This matters
 * because a system that never recovers returns no wrong responses, so it passes the safety checkers. Final reads can
 * show recovery, but do not count in the figures.
 * A `stall` note in the history (a healthy majority made no progress) is a violation. Recovery is not required if disk
 * corruption keeps too many nodes down permanently.
 */
export function availability(options: AvailabilityOptions = {}): Checker {
  const { byType = true } = options;
  return {
    name: "availability",
    anomalies: {
      stall: "A healthy, connected majority of nodes did not serve its clients.",
      "no-recovery": "The system did not serve its clients again after the faults were healed.",
      stuck: "A node did not work again after a fault was healed, although other nodes did.",
      "unreadable-key": "Every read of a key failed, although other requests were served.",
      "no-restart": "A node could not start again after the faults were healed.",
    },
    async check(history) {
      const stall =
        stallOf(history) ?? (options.failsWithoutFaults ? null : neverRecovered(history));
      const details = figuresOf(history, byType, options);
      if (stall) return { ...stall, details };
      const excuse = excuseOf(history);
      if (excuse) return { valid: true, details: { ...details, progressNotOwed: excuse } };
      const { checksParts, hangMs = 0 } = options.responsiveness ?? {};
      const recovery =
        stuckNode(history, options) ??
        (checksParts ? unreadableKey(history, hangMs) : null) ??
        checkRecovery(history, options);
      if (recovery.valid !== true || !options.responsiveness)
        return { ...recovery, details: { ...details, ...recovery.details } };
      const result = checkResponsiveness(history, options.responsiveness);
      const notTested = [recovery, result].flatMap((it) => it.notTested ?? []);
      return { ...result, ...(notTested.length > 0 && { notTested }), details };
    },
  };
}

function figuresOf(
  whole: History,
  byType: boolean,
  { nodes = [], roles = {} }: AvailabilityOptions,
): JsonObject {
  const history = beforeFinalReads(whole);
  const downtimes = [nodes, ...Object.values(roles)].flatMap((group) => downtimesOf(whole, group));
  const fromNs = firstFaultNs(history);
  const observed = byType
    ? worstOutage(history, fromNs, downtimes)
    : longestOutage(history, fromNs, undefined, downtimes);
  const types = byType ? [...linesByType(history)] : [];
  const byF = types.map(([type, own]) => [
    type,
    {
      ...outageFigures(longestOutage(history, fromNs, own, downtimes)),
      ...recoveryFigures(recoveries(history, own)),
    },
  ]);
  return {
    ...sharesOf(history),
    ...outageFigures(downtimesOf(whole, nodes).reduce(longer, observed)),
    ...recoveryFigures(recoveries(history)),
    ...(byF.length > 0 && { byF: Object.fromEntries(byF) }),
    ...servedOverTime(history),
  };
}

/** Returns the corrupted nodes whose loss excuses a lack of progress, or null if progress was required. */
function excuseOf(history: History): readonly string[] | null {
  for (const note of harnessNotes(history))
    if (note.note === "liveness-not-owed") return note.damaged;
  return null;
}

/** Returns an invalid result if the history notes that a healthy majority made no progress. */
function stallOf(history: History): Omit<CheckerResult, "details"> | null {
  for (const { op, note } of notedLines(history)) {
    if (note.note !== "stall") continue;
    const message = `A healthy majority made no progress: ${note.waitingFor}`;
    const finding = { anomaly: "stall", message, ops: [op.index] };
    return { valid: false, reason: `${message}.`, findings: [finding] };
  }
  return null;
}

function sharesOf(history: History): JsonObject {
  const { invoked: total, ok } = countOutcomes(history).total;
  return { okShare: total === 0 ? null : Math.round((ok / total) * 10_000) / 10_000 };
}

/** Outages are measured from the first fault, so that startup time does not count. */
function firstFaultNs(history: History): TimeNs {
  return faultRecords(history).find(({ record }) => record.outcome === "installed")?.op.time ?? 0;
}

function outageFigures(outage: Outage | null): JsonObject {
  if (outage === null) return { longestOutageMs: 0 };
  const { fromNs, toNs } = outage;
  return { longestOutageMs: roundedMs(toNs - fromNs), longestOutageFromMs: roundedMs(fromNs) };
}

function recoveryFigures(afterHeals: readonly Recovery[]): JsonObject {
  const timesNs = afterHeals
    .flatMap((recovery) => (recovery.state === "served" ? [recovery.afterNs] : []))
    .sort((a, b) => a - b);
  const readsOnly = afterHeals.filter(({ state }) => state === "reads-only").length;
  const withoutWrites = readsOnly > 0 ? { healsWithReadsOnly: readsOnly } : {};
  const middle = Math.floor(timesNs.length / 2);
  const upper = timesNs[middle];
  const max = timesNs.at(-1);
  if (upper === undefined || max === undefined) return withoutWrites;
  const lower = timesNs.length % 2 === 0 ? (timesNs[middle - 1] ?? upper) : upper;
  return {
    recoveryMedianMs: roundedMs((lower + upper) / 2),
    recoveryMaxMs: roundedMs(max),
    healsMeasured: timesNs.length,
    ...withoutWrites,
  };
}

/** Counts the completed and the successful operations in each interval. */
function servedOverTime({ columns }: History): JsonObject {
  const beginNs = columns.count === 0 ? 0 : columns.startNs(0);
  let endNs = beginNs;
  for (let row = 0; row < columns.count; row++)
    if (columns.outcome(row) !== "open") endNs = Math.max(endNs, columns.endNs(row));
  const seconds = Math.max(1, Math.ceil((endNs - beginNs + 1) / NS_PER_S / MAX_INTERVALS));
  const intervals = Math.floor((endNs - beginNs) / (seconds * NS_PER_S)) + 1;
  const ended: number[] = Array(intervals).fill(0);
  const ok: number[] = Array(intervals).fill(0);
  for (let row = 0; row < columns.count; row++) {
    const type = columns.outcome(row);
    if (type === "open") continue;
    const interval = Math.floor((columns.endNs(row) - beginNs) / (seconds * NS_PER_S));
    ended[interval] = (ended[interval] ?? 0) + 1;
    if (type === "ok") ok[interval] = (ok[interval] ?? 0) + 1;
  }
  return { served: { fromMs: roundedMs(beginNs), intervalSeconds: seconds, ok, ended } };
}
