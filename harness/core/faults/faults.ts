import { z } from "zod";
import type { History } from "../history/history.ts";
import { notedLines } from "../history/notes.ts";
import type { Op } from "../history/op.ts";
import type { NodeId, TimeNs } from "../ids.ts";
import { type Json, membersOf } from "../values/json.ts";
import { STANDARD_OPERATIONS } from "./administration.ts";
import type { ExplainsCrashes } from "./excuses.ts";
import type { FaultEffect } from "./explicit-values.ts";

export { FAULT_NAMES, type FaultName } from "./fault-types.ts";

/** Marks the disk faults that exist only for servers in containers as supported (null), or as unsupported and why. */
export function serverDiskFaults<Why extends string | null>(why: Why) {
  return { "crash-point": why, "disk-error": why, "disk-slow": why, "stale-chunk": why };
}

/** Admin operations, which are requests to the system itself. They work on any driver if the system supports them. */
export const ADMINISTRATIVE_FAULTS = [
  "membership",
  "hand-over",
  ...STANDARD_OPERATIONS,
  "maintenance",
] as const;

/** How the user aimed a fault. Faultline chooses whatever is left open. */
export const faultAimSchema = z.object({
  /** A role, a node, a selector such as `leader`, or a selector within a role, such as `db.leader`. */
  target: z.string().exactOptional(),
  /** The roles or nodes that a partition separates. */
  between: z.array(z.string()).readonly().exactOptional(),
  durationMs: z.number().positive().exactOptional(),
  /** The trigger: `leader-change`, `restart`, `rare-log`, or a pattern for log lines between slashes. */
  after: z.string().exactOptional(),
  /** The time from the trigger to the injection. */
  delayMs: z.number().nonnegative().exactOptional(),
  /** The options that only this fault has, as text. */
  options: z.record(z.string(), z.string()).readonly().exactOptional(),
});
export type FaultAim = Readonly<z.infer<typeof faultAimSchema>>;

/** Whether another node took over while a fault had taken out the leader `from`. */
export type Failover = {
  readonly from: NodeId;
  /** Null if no other node was leading after `afterMs`. */
  readonly to: NodeId | null;
  /** The time from the injection until the result was observed. The failover itself may have been faster. */
  readonly afterMs: number;
};

/** `installed` and `healed` are verified by evidence. `skipped`: not possible at the time. `failed`: had no effect. */
export const FAULT_OUTCOMES = ["installed", "healed", "skipped", "failed"] as const;
export type FaultOutcome = (typeof FAULT_OUTCOMES)[number];

/** The value of a nemesis completion: the fault, the affected nodes and the evidence. */
export interface FaultRecord {
  /** The fault type: `partition`, `kill`, `pause`, ... */
  readonly fault: string;
  readonly phase: "start" | "stop";
  readonly outcome: FaultOutcome;
  /** `majorities-ring`, `one`, `leaders`, ... */
  readonly target: string;
  /** For `maintenance`: the name of the operation. */
  readonly operation?: string;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
  /** A one-line description: `{n1 n2} | {n3 n4 n5}`. */
  readonly description: string;
  /** Observations made afterward: probes, process states, firewall rules. */
  readonly evidence: Json;
  /** The rules were read back, but no probe or dropped packet has shown their effect yet. Such a fault is not counted. */
  readonly isUnconfirmed?: boolean;
  /** The evidence that followed this fault's last unconfirmed record. `holds` is null if it was inconclusive. */
  readonly previous?: { readonly holds: boolean | null; readonly evidence: Json };
  /** Absent for stops, for skipped starts, and in records from older versions. */
  readonly effect?: FaultEffect;
  /** Present in the start record of a custom fault that declares it. */
  readonly explainsCrashes?: ExplainsCrashes;
  /** Why the injection was skipped or incomplete, if the driver could not apply all of it. Listed under "Not tested". */
  readonly gaps?: readonly string[];
  /** Present in the record that heals or replaces a fault that took out a leader. */
  readonly failover?: Failover;
  /** Present in the start record of a fault that followed a trigger: the node of the event, and its log line. */
  readonly trigger?: {
    readonly after: string;
    readonly node: NodeId;
    readonly line: string | null;
  };
  /** Present in the start record of a fault that waited for an I/O event. */
  readonly at?: {
    readonly node: NodeId;
    readonly when: "before" | "after";
    readonly event: string;
  };
  /** With `at`: a schedule that starts to wait this much earlier finds the same event. */
  readonly waitedUs?: number;
}

/** A period during which a fault was verified to be active. */
export interface FaultWindow {
  readonly fault: string;
  readonly target: string;
  readonly description: string;
  readonly nodes: readonly NodeId[];
  readonly fromNs: TimeNs;
  /** Null if the history ends before the fault was healed. */
  readonly toNs: TimeNs | null;
}

/** The fault records of a history, in order, each with the evidence that followed it. Other nemesis lines are ignored. */
export function faultRecords(history: History): readonly { op: Op; record: FaultRecord }[] {
  return history.view(recordsIn);
}

function recordsIn({ nemesisOps }: History): readonly { op: Op; record: FaultRecord }[] {
  const unconfirmed = new Map<string, { record: FaultRecord }>();
  return nemesisOps.flatMap((op) => {
    const record = faultRecord(op);
    if (!record) return [];
    const earlier = unconfirmed.get(record.fault);
    if (earlier && record.previous) earlier.record = amended(earlier.record, record.previous);
    const entry = { op, record };
    if (record.isUnconfirmed) unconfirmed.set(record.fault, entry);
    return [entry];
  });
}

function amended(record: FaultRecord, later: NonNullable<FaultRecord["previous"]>): FaultRecord {
  const evidence = { ...membersOf(later.evidence), ...membersOf(record.evidence) };
  const known = { ...record, evidence, isUnconfirmed: later.holds === null };
  if (later.holds !== false) return known;
  const prefix = record.phase === "start" ? "not verified:" : "not verified as";
  return { ...known, outcome: "failed", description: `${prefix} ${record.description}` };
}

/** The outcome of each fault that took out a leader, in order. */
export function failovers(history: History): readonly Failover[] {
  return faultRecords(history).flatMap(({ record }) => record.failover ?? []);
}

export function faultRecord(op: Op): FaultRecord | null {
  return isFaultRecord(op.value) ? op.value : null;
}

/** Each verified fault, from injection to healing. Injecting a fault again before it heals opens a new window. */
export function faultWindows(history: History): readonly FaultWindow[] {
  return history.view(windowsIn);
}

function windowsIn(history: History): readonly FaultWindow[] {
  const windows: { -readonly [K in keyof FaultWindow]: FaultWindow[K] }[] = [];
  const open = new Map<string, (typeof windows)[number]>();
  for (const { op, record } of faultRecords(history)) {
    if (record.outcome !== "installed" && record.outcome !== "healed") continue;
    const current = open.get(record.fault);
    if (current) {
      current.toNs = op.time;
      open.delete(record.fault);
    }
    if (record.outcome === "installed") {
      const { fault, target, description, nodes } = record;
      const window = { fault, target, description, nodes, fromNs: op.time, toNs: null };
      windows.push(window);
      open.set(fault, window);
    }
  }
  for (const window of open.values()) window.toNs = recoveredByHook(window, history);
  return windows;
}

/** Faults that are healed by starting nodes again. */
const RESTARTED_FAULTS: readonly string[] = ["kill", "terminate", "power-loss", "crash-point"];

/** If nodes failed to restart, a `recover` hook after which operations succeed counts as the heal. Returns its time. */
function recoveredByHook({ fault, fromNs }: FaultWindow, history: History): TimeNs | null {
  const hook = notedLines(history).findLast(({ note }) => note.note === "recover-hook")?.op;
  if (hook === undefined || hook.time < fromNs || !RESTARTED_FAULTS.includes(fault)) return null;
  const { columns } = history;
  const hasHelped = columns.some(
    (row) => history.indexAt(columns.invoke(row)) > hook.index && columns.outcome(row) === "ok",
  );
  return hasHelped ? hook.time : null;
}

export function isFaultRecord(value: Json | undefined): value is Json & FaultRecord {
  const record = membersOf(value);
  return (
    typeof record.fault === "string" &&
    (record.phase === "start" || record.phase === "stop") &&
    FAULT_OUTCOMES.some((outcome) => outcome === record.outcome) &&
    typeof record.target === "string" &&
    Array.isArray(record.nodes) &&
    typeof record.description === "string"
  );
}
