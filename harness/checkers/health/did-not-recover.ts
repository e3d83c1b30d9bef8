import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { linesByType } from "../../core/history/operation-types.ts";
import { NS_PER_S } from "../../core/ids.ts";
import type { NotTested } from "../../core/verdicts/not-tested.ts";
import { type Heal, recoveries } from "./availability-recovery.ts";

/** While other types succeed, an operation type must fail for this long after the last heal to count as lost. */
const MIN_EVIDENCE_NS = 5 * NS_PER_S;

/** Whether the system served its clients again after the last heal. */
export type FinalRecovery =
  | { readonly state: "recovered" }
  | { readonly state: "not-tested"; readonly notTested: NotTested }
  | {
      readonly state: "did-not-recover";
      readonly heal: Heal;
      /** The operation types that were invoked after the heal and never succeeded again. */
      readonly types: readonly string[];
      /** Whether no operation of any type succeeded. */
      readonly isTotal: boolean;
    };

/** @param byType whether each operation type must recover, so that reads cannot hide an outage of writes. */
export function finalRecovery(history: History, byType: boolean): FinalRecovery {
  const last = recoveries(history).at(-1);
  if (last === undefined) return { state: "recovered" };
  const { heal } = last;
  if (last.state === "none") {
    const types = failingTypes(history).map(({ type }) => type);
    return { state: "did-not-recover", heal, types, isTotal: true };
  }
  if (!byType || faultWindows(history).some(({ toNs }) => toNs === null))
    return { state: "recovered" };
  if (last.state === "unasked") return notTested("No operation was invoked after the last heal.");
  const failing = failingTypes(history).filter(({ hasSucceeded }) => hasSucceeded);
  const lost = failing.filter(({ untilNs }) => untilNs - heal.timeNs >= MIN_EVIDENCE_NS);
  if (lost.length > 0)
    return { state: "did-not-recover", heal, types: lost.map(({ type }) => type), isTotal: false };
  if (failing.length === 0) return { state: "recovered" };
  const names = failing.map(({ type }) => `'${type}'`).join(" or ");
  return notTested(`No ${names} operation succeeded in the short time after the last heal.`);
}

function failingTypes(history: History) {
  const { columns, lines } = history;
  return [...linesByType(history)].flatMap(([type, own]) => {
    if (recoveries(history, own).at(-1)?.state !== "none") return [];
    const last = columns.rowOf(own.positions.findLast((at) => lines.type(at) === "invoke") ?? 0);
    const untilNs = columns.outcome(last) === "open" ? columns.startNs(last) : columns.endNs(last);
    const hasSucceeded = own.positions.some(own.isServed);
    return [{ type, untilNs, hasSucceeded }];
  });
}

function notTested(message: string): FinalRecovery {
  return { state: "not-tested", notTested: { kind: "recovery", message: `Recovery: ${message}` } };
}
