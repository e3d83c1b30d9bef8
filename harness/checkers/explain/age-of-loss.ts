import { evidenceByNode } from "../../core/faults/evidence.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { NS_PER_MS, NS_PER_S, type TimeNs } from "../../core/ids.ts";
import { OLD, UNSYNCED } from "../../core/verdicts/finding-names.ts";
import type { Blame, CheckerResult } from "../../core/verdicts/verdict.ts";

const POWER_LOSSES: readonly string[] = ["power-loss", "crash-point"];
const STOPS: readonly string[] = [...POWER_LOSSES, "kill", "terminate"];
/** A program may keep an acknowledged write in a buffer for a moment. */
const BUFFERED_NS = NS_PER_S;
/** By default, Linux writes dirty pages to the disk after this long. */
const WRITEBACK_MS = 30_000;

/**
 * Groups lost writes by their age. Many stores document that a power loss discards their last writes, and that must not
 * hide the loss of data that was safe before.
 */
export function withAgeOfLoss(result: CheckerResult, history: History): CheckerResult {
  if (result.findings === undefined) return result;
  const findings = result.findings.map((finding) => {
    const group = finding.group ?? (finding.blame && ageOf(finding.blame, history));
    return group ? { ...finding, group } : finding;
  });
  return { ...result, findings };
}

/** Null if the evidence shows neither. A fault may then have been active merely by chance. */
function ageOf({ acknowledged, faults, lastSeen }: Blame, history: History): string | null {
  const timeOf = (index: number): TimeNs => history.opWithIndex(index)?.time ?? 0;
  const ackNs = timeOf(acknowledged);
  const seenNs = timeOf(lastSeen ?? acknowledged);
  const stops = stopsIn(history).filter(({ atNs }) => atNs >= ackNs);
  const blamed = stops.filter(
    ({ atNs, fault }) =>
      atNs >= seenNs &&
      faults.some((it) => it.fault === fault && it.fromNs <= atNs && atNs < (it.toNs ?? Infinity)),
  );
  if (blamed.length === 0) return null;
  // A write that was read after a power loss had reached the disk.
  if (stops.some(({ atNs, fault }) => atNs < seenNs && POWER_LOSSES.includes(fault))) return OLD;
  const recent = blamed.filter(({ atNs, unsyncedNs }) => {
    // A write that outlives its process has reached a file.
    const restartNs = stops.find((it) => it.atNs < atNs)?.atNs ?? Infinity;
    return Math.min(ackNs + BUFFERED_NS, restartNs) > atNs - (unsyncedNs ?? 0);
  });
  if (recent.some(({ unsyncedNs }) => unsyncedNs !== null)) return UNSYNCED;
  return recent.length === 0 && lastSeen !== undefined ? OLD : null;
}

/** The faults that stopped nodes, each with the age of the oldest unsynced change that it discarded, or null. */
function stopsIn(history: History) {
  return faultRecords(history).flatMap(({ op, record }) => {
    const { fault, outcome } = record;
    if (outcome !== "installed" || !STOPS.includes(fault)) return [];
    const agesMs = evidenceByNode(record).flatMap((ofNode): number[] => {
      const { lostData, lostWrites, oldestLostMs = WRITEBACK_MS } = ofNode;
      return lostData || (POWER_LOSSES.includes(fault) && lostWrites !== 0) ? [oldestLostMs] : [];
    });
    const unsyncedNs = agesMs.length === 0 ? null : Math.max(...agesMs) * NS_PER_MS;
    return { fault, atNs: op.time, unsyncedNs };
  });
}
