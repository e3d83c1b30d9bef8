// Recognizes requests that stopped succeeding before the first fault, so that no fault is blamed for them.

import type { History, Operation } from "../history/history.ts";
import { harnessNotes, stuckIn } from "../history/notes.ts";
import { isWrite, operationType } from "../history/operation-types.ts";
import { mayBeByDesign, wasServed } from "../history/served.ts";
import { NS_PER_MS, type TimeNs } from "../ids.ts";
import { failedInjections, faultBands } from "./fault-bands.ts";

/** A shorter wait for a response can be an ordinary delay. */
const MIN_WAIT_NS = 100 * NS_PER_MS;

/** When the hang of a stuck run began, if that was before any fault. Otherwise null. */
export function earlyHangNs(history: History): TimeNs | null {
  const stuck = stuckIn(history);
  // A replica that lacks writes may well serve its clients.
  if (stuck === undefined || stuck.kind === "replica") return null;
  const { index, kind, nodes, types } = stuck;
  const isAffected = ({ completion, invoke }: Operation): boolean =>
    kind === "cluster"
      ? isWrite(invoke)
      : (completion?.node ?? invoke.node) === nodes[0] &&
        (types?.includes(operationType(invoke)) ?? true);
  const affected = history.operations.filter((it) => it.invoke.index < index && isAffected(it));
  return earlyFailureNs(history, affected);
}

/**
 * When these operations stopped succeeding for good, if that showed before the first fault. Otherwise null.
 * A request that was only in flight at that fault shows nothing.
 */
export function earlyFailureNs(history: History, operations: readonly Operation[]): TimeNs | null {
  const faultNs = firstFaultNs(history);
  let [servedNs, slowestNs] = [0, 0];
  for (const { completion, invoke } of operations) {
    if (!completion || !wasServed(completion)) continue;
    servedNs = Math.max(servedNs, completion.time);
    slowestNs = Math.max(slowestNs, completion.time - invoke.time);
  }
  const failed = operations.filter(
    ({ completion, invoke: { time } }) =>
      servedNs <= time && time < faultNs && !(completion && wasServed(completion)),
  );
  const sinceNs = failed[0]?.invoke.time;
  if (sinceNs === undefined || faultNs === Infinity) return null;
  const overdueNs = sinceNs + Math.max(MIN_WAIT_NS, 2 * slowestNs);
  const isEvidence = ({ completion }: Operation): boolean =>
    completion && completion.time < faultNs
      ? !mayBeByDesign(completion) || completion.time > overdueNs
      : faultNs > overdueNs;
  return failed.some(isEvidence) ? sinceNs : null;
}

function firstFaultNs(history: History): TimeNs {
  if (harnessNotes(history).some((it) => it.note === "first-start" && it.crashes.length > 0))
    return 0;
  // The bands of a real driver start at the request, which is the earliest that a fault can act on any driver.
  const faults = [...faultBands(history, "local"), ...failedInjections(history)];
  return Math.min(...faults.map(({ fromNs }) => fromNs));
}
