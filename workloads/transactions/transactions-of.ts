import { finalPhaseIndex } from "../../harness/core/history/final-phase.ts";
import { type History, outcomeOf } from "../../harness/core/history/history.ts";
import type { ProcessId } from "../../harness/core/ids.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import { opRef, type Text, text } from "../../harness/core/verdicts/text.ts";

export interface Transaction {
  readonly process: ProcessId;
  readonly outcome: "ok" | "fail" | "info";
  /** The value read from each key, by the key's JSON. Empty unless the transaction is known to have committed. */
  readonly reads: ReadonlyMap<string, Json>;
  /** The last value written or appended to each key, by the key's JSON. */
  readonly writes: ReadonlyMap<string, Json>;
  /** The history indexes of the invocation and the completion. */
  readonly ops: readonly number[];
  /** Whether it is one of the final reads of a run. */
  readonly isFinal: boolean;
  /** How findings refer to the transaction. */
  readonly name: Text;
}

/** The `txn` operations of a history, in invocation order. Malformed micro-operations are skipped. */
export function transactionsOf(history: History): readonly Transaction[] {
  const finalIndex = finalPhaseIndex(history);
  return history.operations.flatMap((operation): readonly Transaction[] => {
    const { completion, invoke } = operation;
    if (invoke.f !== "txn") return [];
    const outcome = outcomeOf(operation);
    const reads = outcome === "ok" ? valuesOf(completion?.value ?? null, ["r"]) : new Map();
    return [
      {
        process: invoke.process as ProcessId,
        outcome,
        reads,
        writes: valuesOf(invoke.value, ["w", "append"]),
        ops: completion === null ? [invoke.index] : [invoke.index, completion.index],
        isFinal: invoke.index > finalIndex,
        name: text`the transaction at ${opRef(invoke.index)}`,
      },
    ];
  });
}

function valuesOf(txn: Json, kinds: readonly Json[]): ReadonlyMap<string, Json> {
  const values = new Map<string, Json>();
  for (const operation of Array.isArray(txn) ? txn : []) {
    if (!Array.isArray(operation) || !kinds.includes(operation[0])) continue;
    values.set(canonicalJson(operation[1] ?? null), operation[2] ?? null);
  }
  return values;
}
