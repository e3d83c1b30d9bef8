import { type History, type Operation, outcomeOf } from "../../harness/core/history/history.ts";
import type { Op } from "../../harness/core/history/op.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import type { FinalState, Read } from "../final-reads/final-state.ts";

/** An add, remove or write. Failed updates are kept so that findings can cite them. */
export interface Update {
  readonly invoke: Op;
  readonly outcome: "ok" | "fail" | "info";
  /** The history index by which the update took effect. Infinity unless it was acknowledged. */
  readonly endIndex: number;
  /** Whether the update was sent with the context of `lastRead`. */
  readonly hasContext: boolean;
  /** The same client's previous read of the key. */
  readonly lastRead: Read | null;
}

/** The updates and reads of one key. */
export interface KeyHistory {
  readonly key: Json;
  /** In the order of their invocations. */
  readonly updates: readonly Update[];
  /** All successful reads, in completion order. */
  readonly reads: readonly Read[];
  /** The final reads, after the settling period. */
  readonly finals: readonly Read[];
}

const UPDATES = ["add", "remove", "write"];

export function keyHistories(history: History, { byKey }: FinalState): readonly KeyHistory[] {
  return [...history.byKey()].map(([key = null, operations]) => {
    const reads = operations
      .flatMap(readOf)
      .sort((a, b) => a.completion.index - b.completion.index);
    return {
      key,
      updates: updatesOf(operations),
      reads,
      finals: byKey.get(canonicalJson(key))?.reads ?? [],
    };
  });
}

function updatesOf(operations: readonly Operation[]): readonly Update[] {
  const lastReads = new Map<Op["process"], Read>();
  const updates: Update[] = [];
  for (const operation of operations) {
    const { invoke, completion } = operation;
    const [read] = readOf(operation);
    if (read !== undefined) lastReads.set(invoke.process, read);
    if (!UPDATES.includes(invoke.f)) continue;
    const outcome = outcomeOf(operation);
    updates.push({
      invoke,
      outcome,
      endIndex:
        outcome === "ok" && completion !== null ? completion.index : Number.POSITIVE_INFINITY,
      hasContext: Array.isArray(completion?.value) && completion.value[1] === true,
      lastRead: lastReads.get(invoke.process) ?? null,
    });
  }
  return updates;
}

function readOf({ invoke, completion }: Operation): readonly Read[] {
  if (UPDATES.includes(invoke.f) || completion?.type !== "ok") return [];
  return [{ invoke, completion }];
}
