import { ERROR_CODES } from "../../client/outcomes.ts";
import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { OPEN } from "../../core/history/operation-columns.ts";
import { operationTypeAt, wasExecutedAt } from "../../core/history/operation-types.ts";
import { REJECTED } from "../../core/history/served.ts";
import type { NodeId } from "../../core/ids.ts";

/** An operation type that keeps failing. */
export interface Unserved {
  readonly type: string;
  /** Set if other nodes execute the type. */
  readonly node?: NodeId;
  /** The history index of the latest attempt. */
  readonly index: number;
  /** Whether the system executed the type earlier in the run. */
  readonly wasServed: boolean;
  /** Whether every attempt was definitely rejected, as it may be by design, for example when an item is sold out. */
  readonly isRejected: boolean;
}

/**
 * The operation types that clients have sent after the history index `since`, and that were never executed since then.
 * A single node must serve a type only if both it and another node did so before the first fault, because in many
 * systems only the leader serves.
 * @param homes the node of each client.
 */
export function unservedSince(
  history: History,
  since: number,
  homes: readonly NodeId[],
): readonly Unserved[] {
  const { columns, lines } = history;
  const firstFault = faultRecords(history)[0]?.op.index ?? since;
  const known = new Set<string>();
  const healthy = new Map<string, Set<NodeId>>();
  /** Null once an attempt has been executed. */
  const attempts = new Map<string, Omit<Unserved, "wasServed"> | null>();
  for (let row = 0; row < columns.count; row++) {
    const [invoke, completion] = [columns.invoke(row), columns.completion(row)];
    if (completion === OPEN) continue;
    const [type, index] = [operationTypeAt(lines, invoke), history.indexAt(invoke)];
    const node = homes[Number(lines.process(invoke)) % homes.length] as NodeId;
    const isExecuted = wasExecutedAt(lines, completion);
    if (isExecuted) known.add(type);
    if (isExecuted && history.indexAt(completion) < firstFault)
      healthy.set(type, (healthy.get(type) ?? new Set()).add(node));
    if (index < since) continue;
    const error = lines.error(completion);
    const isDefinite =
      errorName({ error }) === REJECTED ||
      ERROR_CODES.some((it) => it.definite && it.name === errorName({ error }));
    const peers = healthy.get(type);
    for (const unit of peers?.has(node) && peers.size > 1
      ? [{ type }, { type, node }]
      : [{ type }]) {
      const key = JSON.stringify(unit);
      const last = attempts.get(key);
      const isRejected = isDefinite && (last?.isRejected ?? true);
      attempts.set(key, isExecuted || last === null ? null : { ...unit, index, isRejected });
    }
  }
  const failing = [...attempts.values()].flatMap((it) => it ?? []);
  return failing
    .filter((it) => !it.node || !failing.some(({ node, type }) => !node && type === it.type))
    .map((it) => ({ ...it, wasServed: known.has(it.type) }));
}
