import { type History, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { unknownHere } from "../../core/history/wrong-line.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { type Poll, polledIn, type Send, settledAtNs } from "../kafka/log-history.ts";
import { parseValue } from "../parse-value.ts";
import { pollSchema, sentSchema, transactionSchema } from "./operations.ts";

/** An offset that the group accepted during a poll. */
export interface Commit {
  readonly end: Op;
  readonly offset: number;
}

/** The operations on one partition, in invocation order. */
export interface Partition {
  readonly key: string;
  readonly sends: Send[];
  /** Polls of the group, and scans. */
  readonly polls: Poll[];
  readonly commits: Commit[];
}

/**
 * Splits a history by partition. An indeterminate transaction counts as committed once one of its messages is seen.
 * @param seesOnlyCommitted whether consumers filter open and aborted transactions.
 * @throws UsageError for unknown operations and malformed values.
 */
export function partitionsOf(history: History, seesOnlyCommitted: boolean): readonly Partition[] {
  const partitions = new Map<string, Partition>();
  const partition = (key: string): Partition => {
    const known = partitions.get(key) ?? { key, sends: [], polls: [], commits: [] };
    partitions.set(key, known);
    return known;
  };
  const settledNs = settledAtNs(history);
  for (const operation of history.operations) {
    const { completion: end, invoke } = operation;
    const outcome = outcomeOf(operation);
    const ok = outcome === "ok" ? end : null;
    const send = (key: string, value: Json, offset: number | null = null): void => {
      partition(key).sends.push({ message: canonicalJson(value), invoke, end, outcome, offset });
    };
    if (invoke.f === "send")
      send(String(invoke.key), invoke.value, ok && parseValue(ok, sentSchema)[0]);
    else if (invoke.f === "transaction") {
      const { offsets, sends } = parseValue(ok ?? invoke, transactionSchema);
      for (const [at, [key, value]] of sends.entries()) send(key, value, offsets[at]);
    } else if (invoke.f !== "poll" && invoke.f !== "scan")
      throw unknownHere(invoke, "The operations are send, transaction, poll and scan.");
    else if (ok !== null) {
      const isSettled = invoke.f === "scan" && invoke.time >= settledNs;
      for (const { key, ...polled } of polledIn(ok))
        partition(key).polls.push({ invoke, end: ok, isSettled, ...polled });
      const { committed = {} } = invoke.f === "poll" ? parseValue(ok, pollSchema) : {};
      for (const [key, offset] of Object.entries(committed))
        partition(key).commits.push({ end: ok, offset });
    }
  }
  const all = [...partitions.values()];
  return seesOnlyCommitted ? withVisibleTransactions(all) : all;
}

export function seenIn({ polls }: Pick<Partition, "polls">): ReadonlySet<string> {
  return new Set(polls.flatMap(({ pairs }) => pairs.map(([, message]) => message)));
}

function withVisibleTransactions(partitions: readonly Partition[]): readonly Partition[] {
  const visible = new Set<Op>();
  for (const partition of partitions) {
    const seen = seenIn(partition);
    for (const { invoke, message, outcome } of partition.sends)
      if (invoke.f === "transaction" && outcome === "info" && seen.has(message))
        visible.add(invoke);
  }
  const commit = (send: Send): Send =>
    visible.has(send.invoke) ? { ...send, outcome: "ok" } : send;
  return partitions.map((partition) => ({ ...partition, sends: partition.sends.map(commit) }));
}
