import type { Json } from "../../../harness/core/values/json.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import { keyPosition } from "../../kit/building-blocks/key-position.ts";
import {
  type Operation,
  parseTransaction,
} from "../../kit/building-blocks/transaction-operations.ts";
import { RecentRequests, requestName } from "../../kit/recent-requests.ts";
import type { Group } from "./group.ts";
import type { Step } from "./messages.ts";
import { type Shared, trueTime } from "./shared.ts";

/** After this long the client has timed out, so the node drops its request. */
const GIVE_UP_MS = 2_000;
const CONFLICT = errorReply(30, "aborted: another transaction holds a lock");

/** The operations of a transaction that belong to one group. */
interface Part {
  readonly group: Group;
  readonly operations: readonly Operation[];
}

interface Transaction {
  readonly id: string;
  readonly request: Request;
  readonly operations: readonly Operation[];
  /** In the order of the groups. The first group is the coordinator. */
  readonly parts: readonly Part[];
  /** The timestamp of a read-only transaction. Null for a read-write transaction. */
  readonly readAt: number | null;
  readonly startedMs: number;
}

/** Starts the transactions of this node's clients, and responds once the local replicas show the result. */
export class Clients {
  readonly #shared: Shared;
  readonly #groups: readonly Group[];
  readonly #seen = new RecentRequests();
  readonly #open = new Set<Transaction>();

  constructor(shared: Shared, groups: readonly Group[]) {
    this.#shared = shared;
    this.#groups = groups;
  }

  onRequest(request: Request): void {
    const { env, mark } = this.#shared;
    if (this.#seen.isRepeated(requestName(request))) return;
    const parsed = parseTransaction(request.body);
    if ("refused" in parsed) {
      env.reply(request, parsed.refused);
      return;
    }
    const transaction = this.#transactionOf(request, parsed.operations);
    mark({ kind: "started", id: transaction.id });
    const reply = this.#replyTo(transaction) ?? this.#refusalOf(transaction);
    if (reply !== null) {
      env.reply(request, reply);
      return;
    }
    this.#open.add(transaction);
    this.#propose(transaction);
  }

  respond(): void {
    for (const transaction of this.#open) {
      const reply = this.#replyTo(transaction);
      if (reply === null) continue;
      this.#open.delete(transaction);
      this.#shared.env.reply(transaction.request, reply);
    }
  }

  /** Repeats the proposals that may have been lost, which are those older than `afterMs`. */
  retry(afterMs: number): void {
    const nowMs = this.#shared.env.clock.monotonic();
    for (const transaction of this.#open) {
      const ageMs = nowMs - transaction.startedMs;
      if (ageMs > GIVE_UP_MS) this.#open.delete(transaction);
      else if (ageMs >= afterMs) this.#propose(transaction);
    }
  }

  #transactionOf(request: Request, operations: readonly Operation[]): Transaction {
    const { env } = this.#shared;
    const homes = operations.map((it) => positionOf(it) % this.#groups.length);
    const parts = this.#groups
      .map((group) => ({
        group,
        operations: operations.filter((_, i) => homes[i] === group.index),
      }))
      .filter((part) => part.operations.length > 0);
    const readAt = operations.every(({ kind }) => kind === "r") ? this.#readTimestamp() : null;
    const id = `${env.self}/${requestName(request)}`;
    return { id, request, operations, parts, readAt, startedMs: env.clock.monotonic() };
  }

  /** No transaction that has committed can have a timestamp above `latest` (Spanner paper, section 4.1.4). */
  #readTimestamp(): number {
    const { bugs, env, settings } = this.#shared;
    const isStrong = settings.stalenessMs === 0 && !bugs.has("read-at-local-clock");
    return isStrong ? trueTime(this.#shared).latest : env.clock.realtime() - settings.stalenessMs;
  }

  /** Nothing has been proposed yet, so these failures are definite. */
  #refusalOf({ parts, readAt }: Transaction): Body | null {
    const leaderless = parts.find(({ group }) => group.raft.state.leader === null);
    if (leaderless) return errorReply(11, `group ${leaderless.group.index} has no leader`);
    if (readAt !== null) return null;
    const isLocked = parts.some((part) => part.group.shard.isLocked(stepsOf(part)));
    return isLocked ? CONFLICT : null;
  }

  #propose({ id, parts, readAt }: Transaction): void {
    const groups = parts.map(({ group }) => group.index);
    for (const part of parts) {
      const { group } = part;
      if (readAt === null) {
        if (!group.shard.votes.has(id))
          group.propose({ kind: "prepare", id, groups, steps: stepsOf(part) });
      } else if (group.shard.lastTimestamp < readAt) {
        // A stale read advances the group to the present, so that the next stale reads need no messages.
        group.propose({ kind: "advance", timestamp: readAt + this.#shared.settings.stalenessMs });
      }
    }
  }

  /** Null if the result is not known yet. */
  #replyTo(transaction: Transaction): Body | null {
    const { id, parts, readAt } = transaction;
    if (readAt !== null) return this.#snapshotRead(transaction, readAt);
    const votes = parts.map(({ group }) => group.shard.votes.get(id));
    if (votes.includes("conflict")) return CONFLICT;
    if (votes.includes("overdraft")) return errorReply(22, "aborted: a balance would be negative");
    const outcome = parts[0]?.group.shard.outcomes.get(id);
    if (outcome === null) return errorReply(30, "aborted: a group did not vote in time");
    const results = votes.filter((vote) => typeof vote === "object");
    if (outcome === undefined || results.length < parts.length) return null;
    return success(transaction, results.flat());
  }

  #snapshotRead(transaction: Transaction, timestamp: number): Body | null {
    const { id, parts } = transaction;
    const reads = parts.flatMap(({ group: { shard }, operations }) =>
      operations.map(({ key }) => ({ key, shard })),
    );
    if (!reads.every(({ key, shard }) => shard.isSafe(key, timestamp))) return null;
    const values = reads.map(({ key, shard }) => {
      const { timestamp: version, value } = shard.versionAt(key, timestamp);
      this.#shared.mark({ kind: "read", id, key, timestamp, version });
      return value;
    });
    return success(transaction, values);
  }
}

/** Workloads use a few consecutive integers as keys, and a hash could put them all in one group. */
function positionOf({ key, name }: Operation): number {
  return Number.isSafeInteger(name) ? Math.abs(Number(name)) : keyPosition(key);
}

function stepsOf({ operations }: Part): Step[] {
  return operations.map((it) => [it.kind, it.key, it.kind === "r" ? null : it.value]);
}

/** `results` are in the order of the parts. The reply has them in the order of the request. */
function success({ operations, parts }: Transaction, results: readonly Json[]): Body {
  const byPart = parts.flatMap((part) => part.operations);
  const txn = operations.map((it) => [it.kind, it.name, results[byPart.indexOf(it)] ?? null]);
  return { type: "txn_ok", txn };
}
