import { faultCover } from "../../core/fault-cover.ts";
import { ADMINISTRATIVE_FAULTS, type FaultWindow, faultWindows } from "../../core/faults.ts";
import type { History } from "../../core/history.ts";
import type { JsonObject } from "../../core/json.ts";
import { renderText } from "../../core/render.ts";
import { opRef, type Text, text } from "../../core/text.ts";
import type { FaultCounts } from "../../core/verdict-document.ts";
import type { Checker } from "../checker.ts";
import { type FaultEvent, faultEvents } from "./nemesis-coverage-events.ts";
import { unsupportedKinds } from "./unsupported.ts";

/**
 * How many operations of each type must succeed while a fault is active, over all its windows. One shows that the
 * system was in use. The `availability` checker measures how many succeeded.
 */
const MIN_OK_OPS_PER_FAULT = 1;

export interface CoverageOptions {
  readonly requested: readonly string[];
  readonly minOkOpsPerFault?: number;
  /**
   * Selects the operation types that need all nodes, so that a fault may block them completely. They only have to be
   * invoked during the fault and to succeed after it is healed. Default: none.
   */
  readonly mayStop?: (f: string) => boolean;
  /** If true, faults may still be active at the end of the run. */
  readonly mayStay?: boolean;
}

/**
 * Checks that the faults took effect and that enough operations ran while they were active. Otherwise the result is
 * unknown, never valid, because the clients may have seen only a healthy cluster, or nothing at all.
 */
export function nemesisCoverage(options: CoverageOptions): Checker {
  return {
    name: "nemesis",
    async check(history) {
      const events = faultEvents(history);
      const windows = faultWindows(history);
      const gaps = [
        ...options.requested.flatMap((fault) => missingFault(fault, events)),
        ...events.flatMap(failedStart).map((gap) => renderText(gap, history)),
        ...(options.mayStay === true ? [] : windows.flatMap(leftActive)),
        ...options.requested.flatMap((fault) => idleFault(fault, history, windows, options)),
      ];
      const details = detailsOf(history, events, windows);
      const [reason] = gaps;
      if (reason === undefined) return { valid: true, details };
      return { valid: "unknown", reason, details: { gaps, ...details } };
    },
  };
}

/** Counts the outcomes of each fault type in the history. */
export function countFaults(history: History): Readonly<Record<string, FaultCounts>> {
  const counts = new Map<string, { -readonly [K in keyof FaultCounts]: FaultCounts[K] }>();
  const active = new Set<string>();
  for (const { fault, phase, outcome, isEvident } of faultEvents(history)) {
    const own = counts.get(fault) ?? {
      planned: 0,
      installed: 0,
      verified: 0,
      healed: 0,
      skipped: 0,
      failed: 0,
    };
    counts.set(fault, own);
    if (phase === "start") own.planned++;
    if (phase === "start" && outcome === "skipped") own.skipped++;
    if (outcome === "failed") own.failed++;
    if (outcome === "installed") {
      own.installed++;
      if (isEvident) own.verified++;
      active.add(fault);
    }
    // Every run ends by healing all faults. Count only the heals of faults that were active.
    if (outcome === "healed" && active.delete(fault)) own.healed++;
  }
  return Object.fromEntries(counts);
}

function missingFault(fault: string, events: readonly FaultEvent[]): readonly string[] {
  const starts = events.filter((event) => event.fault === fault && event.phase === "start");
  if (starts.some(({ outcome, isEvident }) => outcome === "installed" && isEvident)) return [];
  const why = starts.map(({ outcome, description }) => `${outcome}: ${description}`);
  return [
    starts.length === 0
      ? `The fault '${fault}' was requested, but never started.`
      : `The fault '${fault}' was never verified to be active: ${[...new Set(why)].join("; ")}.`,
  ];
}

function failedStart({ fault, phase, outcome, description, index }: FaultEvent): readonly Text[] {
  if (phase !== "start" || outcome !== "failed") return [];
  return [text`Injecting '${fault}' failed (${opRef(index)}): ${description}.`];
}

function leftActive({ fault, toNs, description }: FaultWindow): readonly string[] {
  if (toNs !== null) return [];
  const isAdmin = ADMINISTRATIVE_FAULTS.some((name) => name === fault);
  return [
    isAdmin
      ? `The admin operation '${fault}' was never seen to complete: ${description}.`
      : `The fault '${fault}' was never healed: ${description}.`,
  ];
}

/** Reports the operation types that were in use before the fault's last heal but succeeded too rarely during it. */
function idleFault(
  fault: string,
  history: History,
  windows: readonly FaultWindow[],
  { mayStop = () => false, minOkOpsPerFault: minimum = MIN_OK_OPS_PER_FAULT }: CoverageOptions,
): readonly string[] {
  const own = windows.filter((window) => window.fault === fault);
  if (own.length === 0) return [];
  const lastNs = Math.max(...own.map(({ toNs }) => toNs ?? Number.POSITIVE_INFINITY));
  const ok = okDuring(history, own);
  const used = new Set(
    history.operations.filter(({ invoke }) => invoke.time <= lastNs).map(({ invoke }) => invoke.f),
  );
  if (used.size === 0) return [`No operation was invoked before '${fault}' was healed.`];
  const unsupported = unsupportedKinds(history);
  return [...used]
    .filter((f) => !unsupported.has(f))
    .filter((f) => (ok.get(f) ?? 0) < minimum && !(mayStop(f) && wasStopped(f, history, own)))
    .map(
      (f) =>
        `The fault '${fault}' was not tested: ${ok.get(f) ?? 0} '${f}' operations succeeded while it was active (${minimum} needed).`,
    );
}

/** Whether `f` was invoked during one of the windows and succeeded after one. */
function wasStopped(f: string, history: History, windows: readonly FaultWindow[]): boolean {
  const own = history.operations.filter(({ invoke }) => invoke.f === f);
  const isCovered = faultCover(windows);
  const wasTried = own.some(({ invoke: { time } }) => isCovered(time, time));
  const firstHealNs = Math.min(...windows.map(({ toNs }) => toNs ?? Number.POSITIVE_INFINITY));
  return (
    wasTried &&
    own.some(({ completion }) => completion?.type === "ok" && completion.time > firstHealNs)
  );
}

/**
 * Counts the operations that succeeded within the windows, by `f`. An operation that was invoked during a fault but
 * completed after the heal does not count, because it only shows that the system recovers.
 */
function okDuring(history: History, windows: readonly FaultWindow[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const isCovered = faultCover(windows);
  for (const { completion } of history.operations) {
    if (completion?.type !== "ok") continue;
    const { time, f } = completion;
    if (isCovered(time, time)) counts.set(f, (counts.get(f) ?? 0) + 1);
  }
  return counts;
}

function detailsOf(
  history: History,
  events: readonly FaultEvent[],
  windows: readonly FaultWindow[],
): JsonObject {
  const counts = Object.entries(countFaults(history)).map(([fault, own]) => {
    const ok = okDuring(
      history,
      windows.filter((window) => window.fault === fault),
    );
    return [fault, { ...own, okDuring: Object.fromEntries(ok) }];
  });
  const notApplied = events.filter(({ outcome }) => outcome === "skipped" || outcome === "failed");
  const listed = notApplied.map(({ index, fault, phase, outcome, description }) => ({
    index,
    fault,
    phase,
    outcome,
    description,
  }));
  return { ...Object.fromEntries(counts), ...(listed.length > 0 ? { troubles: listed } : {}) };
}
