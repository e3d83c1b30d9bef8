import type { Json } from "../../../harness/core/values/json.ts";
import { balanceAfter } from "../../kit/building-blocks/transaction-operations.ts";
import type { LogRecord, Prepare, Step } from "./messages.ts";
import type { Shared } from "./shared.ts";

/** A transaction that has voted yes. It holds its locks until its outcome is in the log. */
export interface Prepared extends Prepare {
  /** A lower bound for the commit timestamp. */
  readonly timestamp: number;
  readonly writes: ReadonlyMap<string, Json>;
}

/** A yes vote has the result of each step. */
export type Vote = readonly Json[] | "conflict" | "overdraft";

interface Version {
  readonly timestamp: number;
  readonly value: Json;
}

const NO_VERSION: Version = { timestamp: 0, value: null };

/**
 * The state machine of one Raft group: versioned values, locks, votes and outcomes. All of it follows from the log, so
 * a new leader has the locks and the timestamps of the old one.
 */
export class Shard {
  readonly prepared = new Map<string, Prepared>();
  readonly votes = new Map<string, Vote>();
  /** The commit timestamp of each decided transaction, or null if it aborted. */
  readonly outcomes = new Map<string, number | null>();
  readonly #shared: Shared;
  readonly #versions = new Map<string, Version[]>();
  #lastTimestamp = 0;

  constructor(shared: Shared) {
    this.#shared = shared;
  }

  /** Transactions that prepare from now on get a higher timestamp than this. */
  get lastTimestamp(): number {
    return this.#lastTimestamp;
  }

  apply(record: LogRecord): void {
    if (record.kind === "advance") this.#advanceTo(record.timestamp);
    else if (this.outcomes.has(record.id)) return;
    else if (record.kind === "decide") this.#decide(record.id, record.timestamp);
    else if (!this.votes.has(record.id)) this.#prepare(record);
  }

  /** Whether a prepared transaction holds a lock that conflicts with one of these steps. */
  isLocked(steps: readonly Step[]): boolean {
    const locksReads = !this.#shared.bugs.has("no-read-locks");
    const conflict = ([kind, key]: Step, [heldKind, heldKey]: Step): boolean =>
      key === heldKey &&
      (locksReads ? kind !== "r" || heldKind !== "r" : kind !== "r" && heldKind !== "r");
    return [...this.prepared.values()].some((holder) =>
      holder.steps.some((held) => steps.some((step) => conflict(step, held))),
    );
  }

  /** Whether this replica has every version of `key` up to `timestamp` (safe time, Spanner paper, section 4.1.3). */
  isSafe(key: string, timestamp: number): boolean {
    const { bugs } = this.#shared;
    if (timestamp > this.#lastTimestamp && !bugs.has("read-before-safe-time")) return false;
    if (bugs.has("read-ignores-prepared")) return true;
    return ![...this.prepared.values()].some(
      (it) => it.timestamp <= timestamp && it.writes.has(key),
    );
  }

  versionAt(key: string, timestamp: number): Version {
    return this.#versions.get(key)?.findLast((it) => it.timestamp <= timestamp) ?? NO_VERSION;
  }

  /** A transaction never waits for a lock, so there are no deadlocks. */
  #prepare(record: Prepare): void {
    const { id, steps } = record;
    const writes = new Map<string, Json>();
    const vote = this.isLocked(steps) ? "conflict" : this.#execute(steps, writes);
    this.votes.set(id, vote);
    if (typeof vote === "string") this.#decide(id, null);
    else this.prepared.set(id, { ...record, timestamp: ++this.#lastTimestamp, writes });
  }

  /** Executes the steps on the newest versions, and buffers the new values in `writes`. */
  #execute(steps: readonly Step[], writes: Map<string, Json>): Vote {
    const results: Json[] = [];
    for (const [kind, key, operand] of steps) {
      const { value: stored } = this.versionAt(key, Number.POSITIVE_INFINITY);
      const before = writes.has(key) ? (writes.get(key) as Json) : stored;
      results.push(kind === "r" ? before : operand);
      if (kind === "w") writes.set(key, operand);
      if (kind === "append") writes.set(key, [...(Array.isArray(before) ? before : []), operand]);
      if (kind !== "add") continue;
      const balance = balanceAfter(before, Number(operand));
      if (balance < 0) return "overdraft";
      writes.set(key, balance);
    }
    return results;
  }

  #decide(id: string, timestamp: number | null): void {
    const { mark } = this.#shared;
    const writes = this.prepared.get(id)?.writes ?? [];
    this.prepared.delete(id);
    this.outcomes.set(id, timestamp);
    mark({ kind: "decided", id, timestamp });
    if (timestamp === null) return;
    this.#advanceTo(timestamp);
    for (const [key, value] of writes) {
      const versions = this.#versions.get(key) ?? [];
      versions.push({ timestamp, value });
      this.#versions.set(key, versions);
      mark({ kind: "wrote", key, timestamp });
    }
  }

  #advanceTo(timestamp: number): void {
    this.#lastTimestamp = Math.max(this.#lastTimestamp, timestamp);
  }
}
