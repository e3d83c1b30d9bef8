// Sorts faults into the *needs* that end the name of a finding, as in `audit/lost-write, needs a power loss`. They are
// coarse, because a name must survive another seed.

import type { History } from "../history/history.ts";
import { harnessNotes, stallsIn } from "../history/notes.ts";
import type { TimeNs } from "../ids.ts";
import { episodesIn } from "./episodes.ts";
import { evidenceByNode } from "./evidence.ts";
import { isUnrefused } from "./fault-bands.ts";
import { displayFaultName } from "./fault-types.ts";
import { type FaultRecord, faultRecords } from "./faults.ts";

export const POWER_LOSS = "a power loss";
export const DISK_ERROR = "a disk error";
export const TORN_WRITE = "a torn write";
export const RESTART = "a restart";
export const STALL = "a stall";
const DELAY = "a partition or delay";
const RETRY = "a lost or late request";

/** Any other fault is a need of its own. */
const NEEDS: Readonly<Record<string, readonly string[]>> = {
  partition: [DELAY],
  pause: [DELAY],
  freeze: [DELAY],
  packet: [DELAY],
  clog: [DELAY],
  bandwidth: [DELAY],
  reset: [DELAY],
  cpu: [DELAY],
  "disk-slow": [DELAY],
  "hand-over": ["leader-transfer", DELAY],
  kill: [RESTART],
  terminate: [RESTART],
  "crash-point": [RESTART],
  "power-loss": [POWER_LOSS, RESTART],
  // Most programs stop at such an error.
  "disk-error": [DISK_ERROR, RESTART],
  "disk-full": [DISK_ERROR, RESTART],
  "lost-response": [RETRY],
  "late-request": [RETRY],
};
/** These affect only the work in progress, with the most telling first. The others can do damage that shows much later. */
const BRIEF = [TORN_WRITE, POWER_LOSS, RETRY, STALL, RESTART, DELAY, "leader-transfer"];

export function needsOf(record: FaultRecord): readonly string[] {
  const { fault, operation } = record;
  const evidence = evidenceByNode(record);
  if (evidence.some((it) => it.tears)) return [TORN_WRITE, RESTART];
  if (fault === "crash-point" && evidence.some((it) => it.lostWrites !== undefined))
    return [POWER_LOSS, RESTART];
  return NEEDS[fault] ?? [operation ?? displayFaultName(fault)];
}

/** Whether the record starts a fault. An admin operation that failed or got no response may have had its effect too. */
export function mayHaveActed(record: FaultRecord): boolean {
  const { operation, outcome, phase } = record;
  return (
    phase === "start" && (outcome !== "skipped" || operation !== undefined || isUnrefused(record))
  );
}

/** Whether most episodes meet the need, so that any other says more. */
export function isCommon(need: string): boolean {
  return need === RESTART || need === DELAY;
}

/**
 * The needs that a run had met at a failure, with the recent and telling ones first. Empty if no fault came before it.
 * @param goodNs when all was still well. Brief faults count from the episode before that.
 */
export function needsMet(history: History, goodNs: TimeNs, wrongNs: TimeNs): readonly string[] {
  const starts = history.view(startsIn).filter((it) => it.atNs <= wrongNs);
  const lastNs = starts.findLast((it) => it.atNs <= goodNs)?.atNs ?? 0;
  const fromNs =
    history.view(episodesIn).findLast(({ op }) => op.time <= lastNs)?.op.time ?? lastNs;
  const recent = starts.flatMap(({ atNs, needs }) => (atNs >= fromNs ? needs : [])).reverse();
  if (stallsIn(history)?.some((it) => it.atNs <= wrongNs)) recent.push(STALL, DELAY);
  const lasting = starts.flatMap(({ needs }) => needs.filter((it) => !BRIEF.includes(it)));
  recent.sort((a, b) => BRIEF.indexOf(a) - BRIEF.indexOf(b));
  return [...new Set([...recent, ...lasting.reverse()])];
}

/** A fault counts from its request. */
function startsIn(history: History) {
  const starts = faultRecords(history).flatMap(({ op, record }) => {
    if (!mayHaveActed(record)) return [];
    const request = history.nemesisOps.findLast((it) => it.f === op.f && it.index < op.index);
    return { atNs: (request ?? op).time, needs: needsOf(record) };
  });
  const first = harnessNotes(history).find((it) => it.note === "first-start");
  const needs = first?.crashes.some((it) => it.losses.length > 0) ? [POWER_LOSS] : [];
  return first?.crashes.length ? [{ atNs: 0, needs: [...needs, RESTART] }, ...starts] : starts;
}
