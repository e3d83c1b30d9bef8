import { evidenceByNode } from "../../core/faults/evidence.ts";
import { okDuring } from "../../core/faults/fault-cover.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import {
  ADMINISTRATIVE_FAULTS,
  type FaultAim,
  type FaultWindow,
  faultRecords,
  faultWindows,
} from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { stuckIn } from "../../core/history/notes.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type Doubt, withDoubts } from "../../core/verdicts/verdict.ts";
import type { FaultCounts } from "../../core/verdicts/verdict-document.ts";
import { failedRecoveries, failedRestarts } from "./failed-faults.ts";
import { failedInjections, incompleteFaults, unfiredTriggers, whyUntested } from "./fault-gaps.ts";
import { type ExpectedOperations, maintenanceCoverage } from "./maintenance-coverage.ts";
import { type Leadership, missingFailover } from "./missing-failover.ts";
import { type FaultEvent, faultEvents } from "./nemesis-coverage-events.ts";
import { faultsTooEarly } from "./working-system.ts";

/** The subject of the gap of a run whose faults are all optional and untested, or all came too early. */
const ANY_FAULT = "any fault";

export function faultSubject(fault: string): string {
  return `fault ${fault}`;
}

export interface CoverageOptions {
  /** The faults that the user asked for by name. Each must be tested. */
  readonly requested: readonly string[];
  /** The faults that came with the defaults or with `all`. It is enough that some fault is tested. Default: none. */
  readonly optional?: readonly string[];
  /** The entries of the fault list, of which those with a trigger are checked. Default: none. */
  readonly triggered?: readonly (FaultAim & { readonly fault: string })[];
  readonly operations?: ExpectedOperations;
  /** If true, faults may still be active at the end of the run. */
  readonly mayStay?: boolean;
  /**
   * Whether a partition that dropped nothing still counts as tested. Maelstrom's exercises partition nodes to show that
   * they need no communication. Default: false.
   */
  readonly mayBeSilent?: boolean;
  /** Whether the operations are programs of a test template. Default: false. */
  readonly runsPrograms?: boolean;
  /** Whether to list what was not tested. A simulated hunt has no use for the lists of its runs. Default: true. */
  readonly listsGaps?: boolean;
  /** Whether a run without a failover lacks one. Default: only if a fault took out a leader. */
  readonly leadership?: Leadership;
}

/**
 * Checks that the faults took effect while clients used the system, and lists those that did not. The result is unknown
 * if a requested fault was not tested, or no fault at all, because the clients may have seen only a healthy cluster.
 * It is also unknown if no fault met a working system.
 */
export function nemesisCoverage(options: CoverageOptions): Checker {
  const {
    leadership = { leader: "observed" },
    listsGaps = true,
    mayStay = false,
    optional = [],
    requested,
  } = options;
  return {
    name: "nemesis",
    async check(history) {
      const events = faultEvents(history);
      const windows = faultWindows(history);
      const planned = [...new Set([...requested, ...optional])];
      const unfired = unfiredTriggers(options.triggered ?? [], history);
      const untested = planned.flatMap((fault) => {
        const hasStarted = events.some((it) => it.fault === fault && it.phase === "start");
        const waited = hasStarted ? undefined : unfired.find((it) => it.fault === fault);
        return waited ?? whyUntested(fault, history) ?? [];
      });
      const missed = untested.filter(
        ({ kind }) => !(options.mayBeSilent && kind === "no-traffic-dropped"),
      );
      const decisive = missed.filter(
        ({ fault = "" }) => requested.includes(fault) || missed.length === planned.length,
      );
      const gaps = decisive.map(({ fault = "", message: reason }) => ({
        subject: requested.includes(fault) ? faultSubject(fault) : ANY_FAULT,
        reason,
      }));
      const early = planned.length > 0 ? faultsTooEarly(history, options.runsPrograms) : null;
      if (early) gaps.push({ subject: ANY_FAULT, reason: early.message });
      const operations = maintenanceCoverage(history, options.operations);
      gaps.push(...operations.gaps);
      // A stuck cluster cannot restore its members.
      const doubts = [
        ...failedRecoveries(history),
        ...(mayStay || stuckIn(history) ? [] : unhealed(history)),
      ];
      // The events also have the faults that a test injected by hand.
      const others = [...new Set(events.map(({ fault }) => fault))].filter(
        (fault) => !untested.some((gap) => gap.fault === fault),
      );
      const notTested = listsGaps
        ? [
            ...(early ? [early] : []),
            ...missingFailover(history, leadership),
            ...untested,
            ...unfired.filter((it) => !untested.includes(it)),
            ...others.flatMap(
              (it) => whyUntested(it, history) ?? failedInjections(it, history) ?? [],
            ),
            ...incompleteFaults(history, untested),
            ...operations.notTested,
          ]
        : [];
      const tested = planned.filter((fault) => !early && !missed.some((it) => it.fault === fault));
      const reasons = [...gaps, ...doubts].map(({ reason }) => reason);
      const result = {
        valid: true,
        ...(notTested.length > 0 && { notTested }),
        ...(tested.length > 0 && {
          covered: [...tested.map(faultSubject), ...operations.covered, ANY_FAULT],
        }),
        details: {
          ...(reasons.length > 0 && { gaps: reasons }),
          ...detailsOf(history, events, windows),
        },
      };
      return withDoubts(result, doubts, gaps);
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

function unhealed(history: History): readonly Doubt[] {
  const restarts = failedRestarts(history);
  const others = faultWindows(history).filter(
    ({ fault }) => !restarts.some((it) => it.fault === fault),
  );
  return [
    ...restarts.map(({ fault: _, ...doubt }) => doubt),
    ...others.flatMap((it) => leftActive(it, history)).map((reason) => ({ reason })),
  ];
}

function leftActive(
  { fault, toNs, description }: FaultWindow,
  history: History,
): readonly string[] {
  if (toNs !== null) return [];
  const isAdmin = ADMINISTRATIVE_FAULTS.some((name) => name === fault);
  return [
    isAdmin
      ? `The admin operation '${displayFaultName(fault)}' was never seen to complete: ${description}.`
      : `The fault '${displayFaultName(fault)}' was never healed: ${description}.${whyNotHealed(fault, history)}`,
  ];
}

/** The first node error of the last heal, such as that of a server that refuses to start. Empty if there is none. */
function whyNotHealed(fault: string, history: History): string {
  const heal = faultRecords(history).findLast(
    ({ record }) => record.fault === fault && record.phase === "stop",
  );
  const failed = heal && evidenceByNode(heal.record).find(({ error }) => error !== undefined);
  return failed ? ` ${failed.error?.split("\n")[0]} See nodes/${failed.node}/stderr.log.` : "";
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
