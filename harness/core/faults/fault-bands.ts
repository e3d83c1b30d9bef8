import type { History } from "../history/history.ts";
import type { Op } from "../history/op.ts";
import type { TimeNs } from "../ids.ts";
import { membersOf } from "../values/json.ts";
import { shutdownNs } from "./evidence.ts";
import { explicitNodeFaultsSchema } from "./explicit-values.ts";
import { displayFaultName, isMomentary } from "./fault-types.ts";
import {
  type FaultRecord,
  type FaultWindow,
  faultRecord,
  faultRecords,
  faultWindows,
} from "./faults.ts";

/**
 * The periods in which each fault may have affected the system: from the request to inject it, which can be seconds
 * before it is verified, until it is healed. The simulator injects at the moment of verification, and any time before
 * that was spent waiting for the right moment. An admin operation ends when the system has executed it.
 */
export function faultBands(history: History, driver: string): readonly FaultWindow[] {
  const windows = faultWindows(history);
  const requests = history.view(requestTimes);
  const injections = faultRecords(history)
    .filter(({ record }) => record.outcome === "installed")
    // In the simulator, only `terminate` takes time.
    .map(({ op, record }) => (driver === "sim" ? op.time - shutdownNs(record) : requests.get(op)));
  return windows.map((window, at) => ({
    ...window,
    fromNs: injections[at] ?? window.fromNs,
    toNs: isMomentary(window.fault) ? window.fromNs : window.toNs,
  }));
}

/** The injections that failed, each from its request to its result. They may have had a part of their effect. */
export function failedInjections(history: History): readonly FaultWindow[] {
  return faultRecords(history).flatMap(({ op, record }) => {
    const responses = record.operation ? Object.entries(membersOf(record.evidence)) : [];
    const open = responses.flatMap(([node, it]) => (membersOf(it).kind === "open" ? node : []));
    const isInterrupted = record.outcome === "skipped" && open.length > 0;
    const mayHaveEffect = record.outcome === "failed" || isInterrupted || isUnrefused(record);
    if (!mayHaveEffect || record.phase !== "start") return [];
    const nodes = isInterrupted ? open : record.nodes;
    const fromNs = history.view(requestTimes).get(op) ?? op.time;
    return {
      ...record,
      nodes,
      fault: `failed ${displayFaultName(record.fault)}`,
      fromNs,
      toNs: op.time,
    };
  });
}

/** Whether a skipped membership change or leadership transfer was acknowledged, or got no response. */
export function isUnrefused({ evidence, outcome }: FaultRecord): boolean {
  const { asked = evidence } = membersOf(evidence);
  const answers = [asked].flat().map((it) => String(membersOf(it).answer));
  return outcome === "skipped" && answers.some((it) => /^(?:done|open): /.test(it));
}

/** The time of the request for each fault record. Requests and records are paired by `f`. */
function requestTimes({ nemesisOps }: History): ReadonlyMap<Op, TimeNs> {
  const requestedAt = new Map<string, TimeNs>();
  const times = new Map<Op, TimeNs>();
  for (const op of nemesisOps) {
    const record = faultRecord(op);
    if (record) times.set(op, requestedAt.get(op.f) ?? op.time);
    if (record === null && op.error === undefined) requestedAt.set(op.f, op.time);
    else requestedAt.delete(op.f);
  }
  return times;
}

/** A lock or a delay that was set under a wrong clock ends later by up to the distance between the run's clocks. */
export function clockSpreadMs(history: History): number {
  const offsets = faultRecords(history)
    .map(({ record }) => explicitNodeFaultsSchema.safeParse(record.effect).data)
    .flatMap((effect) => Object.values(effect?.disturbances ?? {}))
    .flatMap((fault) => (fault.kind === "clock" ? fault.offsetMs : []));
  return Math.ceil(Math.max(0, ...offsets) - Math.min(0, ...offsets));
}
