import { faultBands } from "../../core/faults/fault-bands.ts";
import { faultRecord } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { Operation } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import type { TimeNs } from "../../core/ids.ts";
import type { Json } from "../../core/values/json.ts";
import { plainText } from "../../core/verdicts/render.ts";
import {
  type TransactionProof,
  transactionProofsIn,
} from "../../core/verdicts/transaction-proof.ts";
import type {
  CheckerResult,
  Finding,
  MessagePart,
  Placement,
  Validity,
} from "../../core/verdicts/verdict.ts";
import type { RunData } from "../run-data.ts";
import { blameText, timingText } from "./fault-context.ts";

/** A checker's finding, together with the operations that it refers to. */
export interface ReportFinding {
  readonly checker: string;
  readonly valid: Validity;
  readonly anomaly: string;
  /** The anomaly's common name, as reported by the checker. See `Finding`. */
  readonly called: string | undefined;
  readonly meaning: string | undefined;
  readonly key: Json | undefined;
  /** A valid partial order and the operation that cannot extend it, if the checker reports them. */
  readonly placement: Placement | undefined;
  /** The dependency graph, for findings of transaction checkers. */
  readonly graph: TransactionProof | undefined;
  /** The steps of the explanation, in order. */
  readonly steps: readonly string[];
  /** The same steps with their references to operations. */
  readonly stepParts: readonly (readonly MessagePart[])[];
  /** In invocation order. */
  readonly operations: readonly Operation[];
  /** Nemesis operations that the finding refers to. */
  readonly nemesisOps: readonly Op[];
  /** Indexes in the finding that do not exist in the history. */
  readonly missingIndexes: readonly number[];
  /** The last operation's invocation time, or else the last nemesis operation's time. Null without either. */
  readonly atNs: TimeNs | null;
  /** The faults to blame, or else how `atNs` relates to the faults. Null if that says nothing about the cause. */
  readonly faultContext: string | null;
  /** Whether `faultContext` starts with the faults to blame. */
  readonly hasSuspects: boolean;
  /** The faults that the finding names or blames, each with a time at which it was active. */
  readonly suspects: readonly { readonly fault: string; readonly atNs: TimeNs }[];
}

/** All findings, starting with those of checkers that reported invalid. */
export function reportFindingsOf({ verdict, history }: RunData): readonly ReportFinding[] {
  const results = Object.entries(verdict.checkers);
  const ordered = [
    ...results.filter(([, { valid }]) => valid === false),
    ...results.filter(([, { valid }]) => valid !== false),
  ];
  const findings = ordered.flatMap(([checker, { valid, findings = [], details }]) =>
    findings.map((finding) => ({ checker, valid, finding, graph: graphOf(finding, details) })),
  );
  if (findings.length === 0) return [];
  const nemesisByIndex = new Map(history.nemesisOps.map((op) => [op.index, op]));
  const windows = faultBands(history, verdict.driver);
  return findings.map(({ checker, valid, finding, graph }) => {
    const clientOps = finding.ops.filter((index) => !nemesisByIndex.has(index));
    const positions = clientOps.map((index) => history.findLine(index)).filter((at) => at !== -1);
    const rows = new Set(positions.map((at) => history.columns.rowOf(at)));
    const operations = [...rows].sort((a, b) => a - b).map((row) => history.operationAt(row));
    const nemesisOps = finding.ops.flatMap((index) => nemesisByIndex.get(index) ?? []);
    const stepParts = stepsOf(finding);
    const began = operations.at(-1)?.invoke.time;
    const atNs = began ?? nemesisOps.at(-1)?.time ?? null;
    const what = began === undefined ? "The violation was detected" : "The last operation started";
    // A final read comes after every fault, so its time points to none of them.
    const isFinal = (operations.at(-1)?.invoke.index ?? -1) > finalPhaseIndex(history);
    // A finding about background work names the faults that came after its operation.
    const namesLaterFault = nemesisOps.some(
      (op) => op.time > (began ?? Infinity) && faultRecord(op),
    );
    const timing =
      atNs === null || windows.length === 0 || isFinal || namesLaterFault
        ? null
        : `${what} ${timingText(atNs, windows)}`;
    return {
      checker,
      valid,
      anomaly: finding.anomaly,
      called: finding.called,
      meaning: finding.meaning,
      key: finding.key,
      placement: finding.placement,
      graph,
      steps: stepParts.map(plainText),
      stepParts,
      operations,
      nemesisOps,
      missingIndexes: clientOps.filter((index) => history.findLine(index) === -1),
      atNs,
      faultContext: finding.blame === undefined ? timing : blameText(finding.blame, history),
      hasSuspects: (finding.blame?.faults.length ?? 0) > 0,
      suspects: [
        ...(finding.blame?.faults ?? []).map(({ fault, fromNs }) => ({ fault, atNs: fromNs })),
        ...nemesisOps.map((op) => ({ fault: faultRecord(op)?.fault ?? "", atNs: op.time })),
      ],
    };
  });
}

/** A message has one step per line. */
function stepsOf({
  message,
  messageParts = [message],
}: Finding): readonly (readonly MessagePart[])[] {
  const steps: MessagePart[][] = [[]];
  for (const part of messageParts) {
    const [first = "", ...others] = typeof part === "string" ? part.split("\n") : [part];
    steps.at(-1)?.push(first);
    for (const other of others) steps.push([other]);
  }
  return steps.filter((step) => plainText(step).trim() !== "");
}

/** Finds the dependency graph in a checker's details that covers the same history lines as the finding. */
function graphOf(
  { anomaly, ops }: Finding,
  details: CheckerResult["details"],
): TransactionProof | undefined {
  return transactionProofsIn(details).find((proof) => {
    const lines = new Set(proof.nodes.flatMap((node) => [node.index, node.completedIndex]));
    lines.delete(null);
    return (
      proof.anomaly === anomaly && lines.size === ops.length && ops.every((line) => lines.has(line))
    );
  });
}
