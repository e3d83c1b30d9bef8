import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Operation as ClientOperation } from "../../kit/building-blocks/transaction-operations.ts";
import type { Operation, Priority } from "./messages.ts";
import { homeOf } from "./shared.ts";

/** The part of a transaction that one participant executes. */
interface Share {
  /** The position of each of its operations in the request. */
  readonly places: number[];
  readonly operations: Operation[];
  results: readonly Json[] | null;
  boot: number;
  hasVoted: boolean;
  isPreCommitted: boolean;
}

/** The coordinator's state of a transaction, until it is decided. */
export interface Attempt {
  readonly id: string;
  readonly request: Request;
  readonly operations: readonly ClientOperation[];
  readonly priority: Priority;
  readonly shares: ReadonlyMap<NodeId, Share>;
  /** When the current timeout started. Working and preparing share one timeout, and pre-commit has its own. */
  sinceMs: number;
  /** `logging`: all participants voted yes, and the pre-commit record is not durable yet. */
  phase: "working" | "preparing" | "logging" | "pre-committing" | "committing";
}

/** Splits the operations by the node that owns their key. */
export function sharesOf(
  operations: readonly ClientOperation[],
  nodes: readonly NodeId[],
): ReadonlyMap<NodeId, Share> {
  const shares = new Map<NodeId, Share>();
  operations.forEach((operation, place) => {
    const home = homeOf(operation.key, nodes);
    const share: Share = shares.get(home) ?? {
      places: [],
      operations: [],
      results: null,
      boot: 0,
      hasVoted: false,
      isPreCommitted: false,
    };
    share.places.push(place);
    share.operations.push(forParticipant(operation));
    shares.set(home, share);
  });
  return shares;
}

/** The client's reply for a committed transaction. */
export function replyTo({ operations, shares }: Attempt): Body {
  const txn: Json[] = operations.map(({ kind, name }) => [kind, name, null]);
  for (const { places, results } of shares.values())
    places.forEach((place, index) => {
      const { kind, name } = operations[place] as ClientOperation;
      txn[place] = [kind, name, results?.[index] ?? null];
    });
  return { type: "txn_ok", txn };
}

function forParticipant(operation: ClientOperation): Operation {
  const { key, kind } = operation;
  if (kind === "r") return [kind, key, null];
  return kind === "add" ? [kind, key, operation.value] : [kind, key, operation.value];
}
