// Says whose failure a failed fault is: Faultline's, or that of a node that did not start again.

import { evidenceByNode } from "../../core/faults/evidence.ts";
import { AFTER_HEAL_MS } from "../../core/faults/excuses.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import {
  ADMINISTRATIVE_FAULTS,
  FAULT_NAMES,
  type FaultRecord,
  faultRecords,
  faultWindows,
} from "../../core/faults/faults.ts";
import { causeIn, outputIn } from "../../core/history/crash-cause.ts";
import { crashReportOf, exitSentence } from "../../core/history/crash-report.ts";
import type { History } from "../../core/history/history.ts";
import { notedLines } from "../../core/history/notes.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { type Json, membersOf } from "../../core/values/json.ts";
import type { Doubt } from "../../core/verdicts/verdict.ts";
import { faultBehind, invokedIndex } from "./excused.ts";
import { exitName } from "./exit-name.ts";
import { faultEvents } from "./nemesis-coverage-events.ts";

/** These faults change a node's disk, which no heal repairs if they stop halfway. */
const CHANGES_DISKS: readonly string[] = ["power-loss", "crash-point", "corruption", "stale-chunk"];
/** How every driver reports a node that it started, and that did not become ready. */
const FAILED_START = /^(\S+) did not start: /;

export interface OwnFailure {
  readonly reason: string;
  /** The history index from which a node may be damaged. Infinity if a fault may only have stayed active. */
  readonly damageIndex: number;
}

/** The nodes that Faultline lost, the faults that it could not undo, and those that it broke off in a way that can damage a node. */
export function ownFailures(history: History): readonly OwnFailure[] {
  const unhealed = lastFailedHeals(history);
  const recorded = faultRecords(history).flatMap(({ op, record }) => {
    const { description, evidence, fault, outcome, phase } = record;
    if (outcome !== "failed" || isAdminOperation(fault)) return [];
    const errors = errorsIn(evidence);
    const own = errors.find((it) => !FAILED_START.test(it));
    // An error without any observation is an exception in the driver.
    const hasThrown = Object.values(membersOf(evidence)).some(
      (it) => Object.keys(membersOf(it)).join() === "error",
    );
    if (phase === "start")
      return own && hasThrown && mayDamage(fault)
        ? failureOf("inject", fault, own, invokedIndex(op, history))
        : [];
    const isOurs = unhealed.includes(record) && (own !== undefined || errors.length === 0);
    return isOurs ? failureOf("undo", fault, own ?? description, Infinity) : [];
  });
  const unfinished = history.nemesisOps.flatMap((op) => {
    const event = op.error && faultEvents(history).find(({ index }) => index === op.index);
    if (!event || isAdminOperation(event.fault)) return [];
    const damageIndex = CHANGES_DISKS.includes(event.fault) ? invokedIndex(op, history) : Infinity;
    return failureOf(
      event.phase === "start" ? "inject" : "undo",
      event.fault,
      String([op.error].flat().at(-1)),
      damageIndex,
    );
  });
  const lost = notedLines(history).flatMap(({ note }) =>
    note.note === "incident" && note.kind === "infrastructure"
      ? { reason: note.message, damageIndex: Infinity }
      : [],
  );
  return [...lost, ...recorded, ...unfinished];
}

/** A node that stays down has not recovered, even if the other nodes serve the clients. */
export function failedRestarts(history: History): readonly (Doubt & { readonly fault: string })[] {
  const upgrades = faultRecords(history).flatMap(({ record }) =>
    record.fault === "upgrade" && record.outcome === "failed" ? record : [],
  );
  return [...lastFailedHeals(history), ...upgrades].flatMap(({ evidence, fault }) =>
    errorsIn(evidence).flatMap((error) => {
      const node = FAILED_START.exec(error)?.[1];
      if (node === undefined) return [];
      const reason = `The fault '${displayFaultName(fault)}' was never healed: ${exitSentence(error)} See nodes/${node}/stderr.log.`;
      return { fault, ...exitName("no-restart", error), node, reason };
    }),
  );
}

/**
 * The starts that failed after a crash point, although a later heal passed. With no other fault and no other node down,
 * only the node's own recovery can have failed.
 */
export function failedRecoveries(history: History): readonly Doubt[] {
  const unhealed = lastFailedHeals(history);
  const doubts = faultRecords(history).flatMap(({ op, record }) => {
    if (
      record.fault !== "crash-point" ||
      record.phase !== "stop" ||
      record.outcome !== "failed" ||
      unhealed.includes(record)
    )
      return [];
    const active = faultWindows(history).filter(
      ({ fromNs, toNs }) =>
        fromNs <= op.time && op.time <= (toNs ?? Infinity) + AFTER_HEAL_MS * NS_PER_MS,
    );
    const [own, ...others] = active.toReversed();
    const isAlone =
      own?.toNs !== null &&
      own?.nodes.length === 1 &&
      [own, ...others].every(
        (it) => it.fault === "crash-point" && it.nodes.join() === own.nodes.join(),
      );
    return evidenceByNode(record).flatMap(({ error = "", how, node }) => {
      const isExcused = faultBehind({ node, symptoms: ["crash"], op, isLate: false }, history);
      if (!isAlone || how === undefined || !FAILED_START.test(error) || isExcused) return [];
      const cause =
        causeIn([...crashReportOf(error), ...outputIn(error)]) ?? outputIn(error).at(-1)?.trim();
      const later = hasWorkedAfter(history, node, op.index)
        ? "A later start worked."
        : "No later start was seen to work.";
      const reason = `After a crash point, ${exitSentence(error)} ${later}${cause ? ` The first one logged: ${cause}` : ""}`;
      return { ...exitName("no-restart", error), node, reason, ops: [op.index] };
    });
  });
  return doubts.filter((it, at) => doubts.findIndex(({ name }) => name === it.name) === at);
}

/** With `restartOnExit`, a heal passes while the supervisor still restarts the node. Its evidence then has `notYet`. */
function hasWorkedAfter(history: History, node: string, index: number): boolean {
  const wasReady = faultRecords(history).some(
    ({ op, record }) =>
      op.index > index &&
      record.fault === "crash-point" &&
      record.outcome === "healed" &&
      evidenceByNode(record).some((it) => it.node === node && it.notYet === undefined),
  );
  return (
    wasReady ||
    history.operations.some(
      ({ completion, invoke }) =>
        invoke.index > index &&
        completion?.type === "ok" &&
        (completion.node ?? invoke.node) === node,
    )
  );
}

/** A heal is retried, so only the last one counts. A `recover` hook may have completed it. */
function lastFailedHeals(history: History): readonly FaultRecord[] {
  const heals = faultRecords(history).filter(({ record }) => record.phase === "stop");
  const latest = new Map(heals.map(({ record }) => [record.fault, record]));
  const hasHook = notedLines(history).some(({ note }) => note.note === "recover-hook");
  const isActive = (fault: string) =>
    faultWindows(history).some((it) => it.fault === fault && it.toNs === null);
  return [...latest.values()].filter(
    ({ fault, outcome }) => outcome === "failed" && (!hasHook || isActive(fault)),
  );
}

/** Evidence is nested by node and by step. */
function errorsIn(evidence: Json | undefined): readonly string[] {
  return Object.entries(membersOf(evidence)).flatMap(([name, value]) =>
    name === "error" && typeof value === "string" ? value : errorsIn(value),
  );
}

/** The system itself executes an admin operation. */
function isAdminOperation(fault: string): boolean {
  return ADMINISTRATIVE_FAULTS.some((it) => it === fault);
}

/** A fault that the user defined can do anything. */
function mayDamage(fault: string): boolean {
  return CHANGES_DISKS.includes(fault) || !FAULT_NAMES.some((it) => it === fault);
}

function failureOf(
  step: "inject" | "undo",
  fault: string,
  error: string,
  damageIndex: number,
): OwnFailure {
  const damage = damageIndex < Infinity ? ", and may have damaged a node" : "";
  const why = error.split("\n")[0]?.replace(/\.?$/, ".");
  return {
    reason: `Faultline could not ${step} the fault '${displayFaultName(fault)}'${damage}: ${why}`,
    damageIndex,
  };
}
