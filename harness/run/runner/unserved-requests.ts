import { faultRecords } from "../../core/faults/faults.ts";
import type { History, Operation } from "../../core/history/history.ts";
import {
  isUnserved,
  recoveryStatus,
  type StatusQuery,
  type TypeStatus,
} from "../../core/history/recovery-status.ts";
import type { NodeId } from "../../core/ids.ts";

/** An operation type that keeps failing. */
export interface Unserved extends TypeStatus {
  /** Set if other nodes serve the type. */
  readonly node?: NodeId;
}

/**
 * The operation types that no node serves, and those that a single node has stopped serving, in the order in which
 * they began to fail.
 * @param homes the node of each client. Empty if single nodes do not count.
 */
export function unservedRequests(
  history: History,
  query: StatusQuery & { readonly since: number },
  homes: readonly NodeId[],
): readonly Unserved[] {
  const everywhere = recoveryStatus(history, query).filter(isUnserved);
  const byNode = [...new Set(homes)].flatMap((node) => {
    const clients = (process: number) => homes[process % homes.length] === node;
    return recoveryStatus(history, { ...query, clients }).map((status) => ({ ...status, node }));
  });
  // In many systems only the leader serves. So a node must serve a type only if both it and another node did so
  // before the first fault.
  const firstFault = faultRecords(history)[0]?.op.index ?? query.since;
  const healthy = byNode.filter(
    ({ firstServed }) => firstServed !== null && firstServed < firstFault,
  );
  const onSingleNodes = healthy
    .filter(isUnserved)
    .filter(({ node, type }) => healthy.some((other) => other.type === type && other.node !== node))
    .filter(({ type }) => !everywhere.some((other) => other.type === type));
  const firstFailure = ({ failedRows }: Unserved) => failedRows[0] ?? 0;
  return [...everywhere, ...onSingleNodes].sort((a, b) => firstFailure(a) - firstFailure(b));
}

export function lastAttempt(history: History, { failedRows }: Unserved): Operation {
  return history.operationAt(failedRows.at(-1) ?? 0);
}

/** Whether the type was served earlier, and now fails in a way that no system intends. */
export function hasStoppedWorking({ firstServed, state }: Unserved): boolean {
  return state === "failing" && firstServed !== null;
}
