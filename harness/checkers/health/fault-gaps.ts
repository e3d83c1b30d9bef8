import { evidenceByNode, readEvidence } from "../../core/faults/evidence.ts";
import { faultCover } from "../../core/faults/fault-cover.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import {
  type FaultAim,
  type FaultWindow,
  faultRecords,
  faultWindows,
} from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { renderText } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import { type FaultEvent, faultEvents } from "./nemesis-coverage-events.ts";

/** The faults whose heal starts a new process, which must recover the state of the old one. */
const RESTARTING: readonly string[] = ["kill", "terminate", "power-loss", "crash-point"];

/** Why the run says nothing about this fault, or null if the fault was tested. */
export function whyUntested(fault: string, history: History): NotTested | null {
  const starts = startsOf(fault, history);
  if (!starts.some(({ outcome, isEvident }) => outcome === "installed" && isEvident))
    return neverInjected(fault, starts);
  return (
    unused(fault, history) ?? droppedNothing(fault, history) ?? affectedNothing(fault, history)
  );
}

/** Whether some injection had a verified effect, even if the system then served too little for a test. */
export function tookEffect(fault: string, history: History): boolean {
  return (
    startsOf(fault, history).some(
      ({ outcome, isEvident }) => outcome === "installed" && isEvident,
    ) && (droppedNothing(fault, history) ?? affectedNothing(fault, history)) === null
  );
}

/** The injections that had no effect, for a fault that other injections did test. */
export function failedInjections(fault: string, history: History): NotTested | null {
  const starts = startsOf(fault, history);
  const failed = starts.filter(({ outcome }) => outcome === "failed");
  const [first] = failed;
  if (first === undefined) return null;
  const message = text`${failed.length} of ${starts.length} injections of '${displayFaultName(fault)}' had no verified effect (${opRef(first.index)}: ${first.description}).`;
  return { kind: "injection-failed", fault, message: renderText(message, history) };
}

/** What the driver left out of the injections, once each, unless an entry of `listed` already says so. */
export function incompleteFaults(
  history: History,
  listed: readonly NotTested[],
): readonly NotTested[] {
  const entries = new Map<string, NotTested>();
  for (const { record } of faultRecords(history)) {
    const { fault, gaps = [] } = record;
    for (const gap of gaps) {
      if (listed.some((it) => it.fault === fault && it.message.includes(gap))) continue;
      const message = `The fault '${displayFaultName(fault)}' had a limit: ${gap}.`;
      entries.set(message, { kind: "fault-incomplete", fault, message });
    }
  }
  return [...entries.values()];
}

/** One entry for each trigger that no injection followed. */
export function unfiredTriggers(
  aims: readonly (FaultAim & { readonly fault: string })[],
  history: History,
): readonly NotTested[] {
  const records = faultRecords(history).map(({ record }) => record);
  return aims.flatMap(({ after, fault }) => {
    if (after === undefined) return [];
    if (records.some((it) => it.fault === fault && it.trigger?.after === after)) return [];
    const [event, hint] = TRIGGER_TEXTS[after] ?? [
      `a log line that matches ${after}`,
      "Check the pattern against the node logs. Lines from before the cluster was up do not count.",
    ];
    const message = `The fault '${displayFaultName(fault)}' waited for ${event}, but that trigger never fired.`;
    return { kind: "trigger-not-fired", fault, message, hint };
  });
}

const TRIGGER_TEXTS: Readonly<Record<string, readonly [event: string, hint: string]>> = {
  "leader-change": ["a leader change", "Add a fault that causes one, such as pause:target=leader."],
  restart: ["a restart", "Add a fault that restarts nodes, such as kill."],
  "rare-log": ["a rare log line", "Add another fault, or raise the nodes' log level."],
};

function startsOf(fault: string, history: History): readonly FaultEvent[] {
  return faultEvents(history).filter((event) => event.fault === fault && event.phase === "start");
}

function neverInjected(fault: string, starts: readonly FaultEvent[]): NotTested {
  const kind = "fault-not-injected";
  if (starts.length === 0) {
    const message = `The fault '${displayFaultName(fault)}' was requested, but never started.`;
    return { kind, fault, message, hint: "Raise --time-limit, or lower --fault-interval." };
  }
  const why = new Set(starts.map(({ outcome, description }) => `${outcome}: ${description}`));
  const message = `The fault '${displayFaultName(fault)}' was never verified to be active: ${[...why].join("; ")}.`;
  return { kind, fault, message };
}

/** Drivers that can count the traffic that a partition dropped report it when the partition heals. */
function droppedNothing(fault: string, history: History): NotTested | null {
  const counts = faultRecords(history)
    .filter(({ record }) => record.fault === fault)
    .flatMap(({ record }) => readEvidence(record.evidence).droppedTraffic ?? []);
  if (counts.length === 0 || counts.some((count) => count > 0)) return null;
  return {
    kind: "no-traffic-dropped",
    fault,
    message: `The fault '${displayFaultName(fault)}' dropped none of the system's own traffic.`,
    hint: "The separated nodes sent each other nothing. Aim the fault at nodes that communicate, and make every service that they depend on a node.",
  };
}

/** The heal of a fault between clients and nodes reports how many requests the fault affected. */
function affectedNothing(fault: string, history: History): NotTested | null {
  const counts = faultRecords(history)
    .flatMap(({ record }) => (record.fault === fault ? evidenceByNode(record) : []))
    .flatMap(({ affectedRequests }) => affectedRequests ?? []);
  if (counts.length === 0 || counts.some((count) => count > 0)) return null;
  return {
    kind: "no-operations",
    fault,
    message: `The fault '${fault}' affected no request.`,
    hint: "Aim it at nodes that clients connect to, and check its match option. It covers only TCP connections to a node's client port.",
  };
}

/**
 * A correct system may refuse every request during a fault. It is therefore enough that an operation was attempted
 * during the fault, and that some operation succeeded during or after it. A restart needs no attempt during the outage.
 */
function unused(fault: string, history: History): NotTested | null {
  const windows = faultWindows(history).filter((it) => it.fault === fault);
  const isCovered = faultCover(windows);
  const { columns } = history;
  const isAttempted = columns.some((row) => isCovered(columns.startNs(row), columns.endNs(row)));
  const kind = "no-operations";
  if (
    !isAttempted &&
    !(RESTARTING.includes(fault) && windows.some((it) => isSpanned(it, history)))
  ) {
    const message = `No operation was attempted while the fault '${displayFaultName(fault)}' was active.`;
    return { kind, fault, message, hint: "Raise --rate, or make the fault last longer." };
  }
  const fromNs = windows[0]?.fromNs ?? 0;
  const hasSuccess = columns.some(
    (row) => columns.outcome(row) === "ok" && columns.endNs(row) >= fromNs,
  );
  if (hasSuccess) return null;
  return {
    kind,
    fault,
    message: `No operation succeeded during or after the fault '${displayFaultName(fault)}'.`,
  };
}

/** Whether an operation succeeded before the fault, and another one that was invoked after its verified heal. */
function isSpanned({ fromNs, toNs }: FaultWindow, { columns }: History): boolean {
  const isOk = (row: number): boolean => columns.outcome(row) === "ok";
  return (
    toNs !== null &&
    columns.some((row) => isOk(row) && columns.endNs(row) <= fromNs) &&
    columns.some((row) => isOk(row) && columns.startNs(row) >= toNs)
  );
}
