import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { LogRecord, LogRecordOf } from "./log.ts";
import type { Operation, Priority } from "./messages.ts";

/** A participant's state of a transaction, until it learns the outcome. */
export interface Branch {
  readonly id: string;
  readonly priority: Priority;
  readonly coordinator: NodeId;
  readonly operations: readonly Operation[];
  readonly sinceMs: number;
  /** Whether an earlier incarnation of this node prepared the transaction. */
  readonly isRecovered: boolean;
  participants: readonly NodeId[];
  /** Null while the transaction waits for locks. */
  results: readonly Json[] | null;
  /** An account whose balance would become negative. If set, the participant votes no. */
  short: string | null;
  isPrepared: boolean;
  hasVoted: boolean;
  /** On this incarnation's monotonic clock. */
  votedAtMs: number;
  /** Three-phase commit: the participant knows that all participants voted yes. */
  isCommittable: boolean;
  questions: number;
  /** Whether the node has noted that the transaction is blocked waiting for its outcome. */
  isBlocked: boolean;
}

/** A transaction for which the participant voted yes and does not know the outcome. */
export interface InDoubt {
  readonly id: string;
  readonly coordinator: NodeId;
  readonly keys: readonly string[];
  readonly sinceMs: number;
}

type Opened = Pick<Branch, "id" | "priority" | "coordinator" | "operations" | "sinceMs">;

export function newBranch(opened: Opened): Branch {
  return {
    ...opened,
    isRecovered: false,
    participants: [],
    results: null,
    short: null,
    isPrepared: false,
    hasVoted: false,
    votedAtMs: 0,
    isCommittable: false,
    questions: 0,
    isBlocked: false,
  };
}

/** Rebuilds a prepared transaction. It counts as voted, because the vote may have been sent before the crash. */
export function recoveredBranch(record: LogRecordOf<"prepared">): Branch {
  const { coordinator, id, operations, participants } = record;
  return {
    id,
    coordinator,
    operations,
    participants,
    isRecovered: true,
    priority: [0, id],
    sinceMs: 0,
    questions: 0,
    votedAtMs: 0,
    isCommittable: false,
    isBlocked: false,
    results: [],
    short: null,
    isPrepared: true,
    hasVoted: true,
  };
}

/** The log records needed to recover a prepared transaction. */
export function recordsOf(branch: Branch): readonly LogRecord[] {
  const { coordinator, id, isCommittable, operations, participants } = branch;
  return [
    { kind: "prepared", id, coordinator, operations, participants },
    ...(isCommittable ? [{ kind: "committable", id } as const] : []),
  ];
}

export function keysOf({ operations }: Branch): readonly string[] {
  return [...new Set(operations.map(([, key]) => key))];
}

/** A transaction ID starts with the name of its coordinator. */
export function isCoordinator(node: NodeId, id: string): boolean {
  return id.startsWith(`${node}.`);
}
