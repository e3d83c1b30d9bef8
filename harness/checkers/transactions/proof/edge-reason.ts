import type { Json } from "../../../core/values/json.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { PROCESS, type REALTIME } from "../graph/graph.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import type { Names } from "./names.ts";

/** Why one transaction precedes another. The key and value are null for process and real-time edges. */
export interface EdgeReason {
  /** One clause, without a final period. */
  readonly reason: Text;
  readonly key: Json;
  readonly value: Json;
}

/** Key and value of a version. */
export function subjectOf(
  { keys, versionKeys, versionValues }: TransactionHistory,
  version: number,
): { readonly key: Json; readonly value: Json } {
  return {
    key: keys[versionKeys[version] as number] ?? null,
    value: versionValues[version] ?? null,
  };
}

/** Explains a process or real-time edge. */
export function timeReason(
  { completedAt, invokedAt, processes, processNames }: TransactionHistory,
  names: Names,
  edge: {
    readonly kind: typeof PROCESS | typeof REALTIME;
    readonly from: number;
    readonly to: number;
  },
): EdgeReason {
  const { from, kind, to } = edge;
  const [first, second] = [names.nameOf(from), names.nameOf(to)];
  const process = processNames[processes[to] as number];
  const reason =
    kind === PROCESS
      ? `process ${process} ran ${first} before ${second}`
      : text`${first} completed (${opRef(completedAt[from] as number)}) before ${second} started (${opRef(invokedAt[to] as number)})`;
  return { reason, key: null, value: null };
}
