import {
  AFTER_HEAL_MS,
  BEYOND_CLAIM,
  CUSTOM_EXCUSES,
  EXCUSES,
  type Excuse,
  NEVER_SPREAD,
  type Symptom,
} from "../../core/faults/excuses.ts";
import {
  FAULT_NAMES,
  type FaultRecord,
  faultRecord,
  faultRecords,
} from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import { membersOf } from "../../core/values/json.ts";

/** A crash or a failed assertion inside a node. */
export interface NodeFailure {
  /** Null for a program of a test template, which can get the errors of any node. */
  readonly node: NodeId | null;
  readonly symptoms: readonly Symptom[];
  /** Its line in the history. */
  readonly op: Op;
  /** Whether it happened at an unknown time before that line. */
  readonly isLate: boolean;
}

export interface Explanation {
  readonly fault: string;
  /** False for a custom fault that does not declare what it explains. The system can then be neither blamed nor excused. */
  readonly isCertain: boolean;
}

/**
 * The fault that explains a failure according to `core/faults/excuses.ts`, or null.
 * @param beyondClaim the faults that the system does not claim to tolerate.
 */
export function faultBehind(
  failure: NodeFailure,
  history: History,
  beyondClaim: readonly string[] = [],
): Explanation | null {
  const records = faultRecords(history).filter(({ record }) => record.outcome !== "skipped");
  const explanations = records.flatMap(({ op, record }, at) => {
    const { fault, phase } = record;
    if (phase !== "start" || invokedIndex(op, history) > failure.op.index) return [];
    const covers = ({ nodes, symptoms, until }: Excuse): boolean =>
      symptoms.some((it) => failure.symptoms.includes(it)) &&
      (nodes === "all" || mayAffect(record, failure.node)) &&
      lastsUntil(
        failure,
        until,
        healOf(record, failure.node, records.slice(at + 1), until),
        history,
      );
    const own = excuseOf(record);
    if (own === undefined)
      return covers({ ...BEYOND_CLAIM, nodes: "targets" }) ? { fault, isCertain: false } : [];
    const spreads = beyondClaim.includes(fault) && !NEVER_SPREAD.includes(fault);
    return covers(own) || (spreads && covers(BEYOND_CLAIM)) ? { fault, isCertain: true } : [];
  });
  return explanations.find((it) => it.isCertain) ?? explanations[0] ?? null;
}

/** A fault takes effect between its invocation and its record. */
export function invokedIndex(completion: Op, { nemesisOps }: History): number {
  const { f, index } = completion;
  const previous = nemesisOps.findLast((op) => op.f === f && op.index < index);
  return previous && !faultRecord(previous) ? previous.index : index;
}

/** A custom fault can have the name of a built-in one. */
function excuseOf({ explainsCrashes, fault }: FaultRecord): Excuse | undefined {
  if (explainsCrashes !== undefined) return CUSTOM_EXCUSES[explainsCrashes];
  const name = FAULT_NAMES.find((it) => it === fault);
  return name && EXCUSES[name];
}

/** `nodes` has only the verified ones. A failed injection may have affected each node that its evidence names. */
function mayAffect({ evidence, nodes, outcome }: FaultRecord, node: NodeId | null): boolean {
  if (node === null || nodes.includes(node)) return true;
  const tried = Object.keys(membersOf(evidence));
  return outcome === "failed" && (tried.length === 0 || tried.includes(node));
}

/** A heal can leave some nodes affected. A failed heal ends only an excuse that does not cover the restart. */
function healOf(
  { fault }: FaultRecord,
  node: NodeId | null,
  later: ReturnType<typeof faultRecords>,
  until: Excuse["until"],
): Op | undefined {
  const heals = later.filter(
    ({ record }) =>
      record.fault === fault &&
      record.phase === "stop" &&
      (record.outcome === "healed" || until === "heal-starts"),
  );
  const own = heals.find(
    ({ record }) =>
      node !== null && (record.nodes.includes(node) || node in membersOf(record.evidence)),
  );
  return (own ?? heals[0])?.op;
}

function lastsUntil(
  { isLate, op }: NodeFailure,
  until: Excuse["until"],
  heal: Op | undefined,
  history: History,
): boolean {
  if (until === "data-replaced" || heal === undefined || isLate) return true;
  if (until === "heal-starts") return op.index < invokedIndex(heal, history);
  return op.time <= heal.time + AFTER_HEAL_MS * NS_PER_MS;
}
