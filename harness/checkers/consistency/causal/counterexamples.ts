import type { Finding } from "../../../core/verdicts/verdict.ts";
import { columnsOf } from "../register-history/columns.ts";
import { type ExplanationOptions, explainContradiction } from "../register-history/explanation.ts";
import { findingOf } from "../register-history/model-result.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";
import { restrict, smallestBroken, withSources } from "../register-history/restrict.ts";
import { type CausalOrder, causalOrderOf } from "./causal-order.ts";
import { conflictCycle } from "./conflict-order.ts";
import { type HiddenWrite, hiddenWrite } from "./hidden-writes.ts";
import { type BrokenMemory, isMemoryBroken } from "./memory.ts";

/** Builds the counterexample for a cycle in causal order. */
export function proveCycle(history: RegisterHistory, cycle: readonly number[]): Finding {
  const small = restrict(history, withSources(history, cycle));
  const summary = "a read returned a value that was written causally after it";
  return explain(small, "CyclicCO", summary, [], false);
}

export function proveHidden(
  history: RegisterHistory,
  { anomaly, ids, reader }: HiddenWrite,
): Finding {
  const small = smallest(history, ids, (order) => hiddenWrite(order)?.anomaly === anomaly);
  const { callLine } = history.ops[reader] ?? { callLine: -1 };
  const last = small.ops.find((op) => op.callLine === callLine) ?? small.ops.at(-1);
  const summary = "a read missed a write in its causal past";
  return explain(small, anomaly, summary, last === undefined ? [] : [last.id], false);
}

export function proveConflict(history: RegisterHistory, ids: readonly number[]): Finding {
  const small = smallest(history, ids, (order) => conflictCycle(order) !== null);
  const summary = "the sessions do not agree on any order of the writes";
  const readers = small.ops.map(({ id }) => id);
  return explain(small, "CyclicCF", summary, readers, false);
}

export function proveMemory(
  history: RegisterHistory,
  { anomaly, ids, session }: BrokenMemory,
): Finding {
  const small = smallest(history, ids, (order) => isMemoryBroken(order, session));
  const summary = `no order of the writes in its causal past explains what session ${session} read`;
  return explain(small, anomaly, summary, small.sessions[session] ?? [], true);
}

function smallest(
  history: RegisterHistory,
  ids: readonly number[],
  isBroken: (order: CausalOrder) => boolean,
): RegisterHistory {
  return smallestBroken(history, ids, (part) => {
    const order = causalOrderOf(part, columnsOf(part));
    return !("cycle" in order) && isBroken(order);
  });
}

function explain(
  small: RegisterHistory,
  anomaly: string,
  summary: string,
  readers: readonly number[],
  readsBuildUp: boolean,
): Finding {
  const telling: ExplanationOptions = { order: "causal", readers, readsBuildUp };
  return findingOf(small, anomaly, small.ops, [summary, ...explainContradiction(small, telling)]);
}
