import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { renderFinding } from "../../../core/verdicts/render.ts";
import { joinText, opRef, type Text, text } from "../../../core/verdicts/text.ts";
import type { Finding, Validity } from "../../../core/verdicts/verdict.ts";
import { MOST_FINDINGS } from "../../findings.ts";
import { describeOp } from "./describe-op.ts";
import type { RegisterHistory, RegisterOp } from "./register-history.ts";

/** The result of checking one consistency model. */
export interface ModelResult {
  readonly model: ConsistencyModel;
  readonly holds: Validity;
  /** One sentence; present whenever `holds` is not true. */
  readonly reason?: string;
  /** The counterexamples, clearest first. Empty unless the model is violated. */
  readonly anomalies: readonly Finding[];
  /** The number of reads that could not be checked because the order of two versions is unknown. */
  readonly undetermined?: number;
  /** The model was confirmed only for each key by itself. */
  readonly isByKey?: true;
}

/** Checks one model. A pure function that returns unknown instead of guessing. */
export type ModelChecker = (history: RegisterHistory) => ModelResult;

export function holding(model: ConsistencyModel): ModelResult {
  return { model, holds: true, anomalies: [] };
}

export function undecided(model: ConsistencyModel, reason: string): ModelResult {
  return { model, holds: "unknown", reason, anomalies: [] };
}

/** The model holds if there are no findings. Otherwise the first finding supplies the reason. */
export function resultFromFindings(
  model: ConsistencyModel,
  anomalies: readonly Finding[],
): ModelResult {
  const [first] = anomalies;
  if (first === undefined) return holding(model);
  const reason = `${first.anomaly}: ${first.message.split("\n").join("; ")}`;
  return { model, holds: false, reason, anomalies };
}

/** Builds a finding about `ops`, with one line of explanation per step. */
export function findingOf(
  { keys, positions }: RegisterHistory,
  anomaly: string,
  ops: readonly RegisterOp[],
  steps: readonly Text[],
): Finding {
  const lines = new Set<number>();
  for (const { callLine, returnLine } of ops) {
    lines.add(callLine);
    if (returnLine !== Number.POSITIVE_INFINITY) lines.add(returnLine);
  }
  const [first] = ops;
  const isOneKey = first !== undefined && ops.every(({ key }) => key === first.key);
  const draft = {
    anomaly,
    message: joinText(steps, "\n"),
    ops: [...lines].sort((a, b) => a - b),
    ...(isOneKey && { key: keys[first.key] ?? null }),
  };
  return renderFinding(draft, positions);
}

/**
 * Reports reads of values that were never written. Every checker starts with these, because no model allows them
 * (except safe registers, during a concurrent write).
 */
export function thinAirFindings(history: RegisterHistory): readonly Finding[] {
  return history.thinAir.slice(0, MOST_FINDINGS).map(({ id, failedWriteLine }) => {
    const op = history.ops[id] as RegisterOp;
    const what = describeOp(history, op);
    if (failedWriteLine === null)
      return findingOf(history, "thin-air-read", [op], [text`${what}, which no client wrote`]);
    const step = text`${what}, but the write of that value (${opRef(failedWriteLine)}) definitely failed`;
    const { ops, ...finding } = findingOf(history, "aborted-read", [op], [step]);
    return { ...finding, ops: [...ops, failedWriteLine].sort((a, b) => a - b) };
  });
}
