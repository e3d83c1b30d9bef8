import type { History } from "../history/history.ts";
import type { TimeNs } from "../ids.ts";
import { shutdownNs } from "./evidence.ts";
import { explicitNodeFaultsSchema } from "./explicit-values.ts";
import { type FaultWindow, faultRecord, faultRecords, faultWindows } from "./faults.ts";

/**
 * The periods in which each fault may have affected the system: from the request to inject it, which can be seconds
 * before it is verified, until it is healed. The simulator injects at the moment of verification, and any time before
 * that was spent waiting for the right moment.
 */
export function faultBands(history: History, driver: string): readonly FaultWindow[] {
  const windows = faultWindows(history);
  const injections = driver === "sim" ? simulatedInjectionTimes(history) : injectionTimes(history);
  return windows.map((window, at) => ({ ...window, fromNs: injections[at] ?? window.fromNs }));
}

/** Only `terminate` takes time. */
function simulatedInjectionTimes(history: History): readonly TimeNs[] {
  return faultRecords(history).flatMap(({ op, record }) =>
    record.outcome === "installed" ? op.time - shutdownNs(record) : [],
  );
}

/** The time of the request for each verified injection, in order. Requests and records are paired by `f`. */
function injectionTimes({ nemesisOps }: History): readonly TimeNs[] {
  const requestedAt = new Map<string, TimeNs>();
  const times: TimeNs[] = [];
  for (const op of nemesisOps) {
    const record = faultRecord(op);
    if (record?.outcome === "installed") times.push(requestedAt.get(op.f) ?? op.time);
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
