import type { Json } from "../../../harness/core/values/json.ts";
import { balanceAfter } from "../../kit/building-blocks/transaction-operations.ts";
import { type Branch, type InDoubt, keysOf, recordsOf, recoveredBranch } from "./branch.ts";
import { LockTable } from "./locks.ts";
import type { LogRecord } from "./log.ts";
import { comparePriorities, type Operation } from "./messages.ts";
import type { Shared } from "./shared.ts";

/** One node's shard: its data, the transactions that use it, and their locks (strict two-phase locking). */
export class Shard {
  readonly #shared: Shared;
  readonly #locks = new LockTable();
  readonly #data = new Map<string, Json>();
  readonly #branches = new Map<string, Branch>();
  /** The known outcomes (true: committed). The outcomes of unprepared transactions can be lost in a restart. */
  readonly #outcomes = new Map<string, boolean>();
  readonly #applied = new Map<string, readonly Operation[]>();
  /** The boot number under which locks are granted, or 0 until it is durable. */
  #boot = 0;

  constructor(shared: Shared) {
    this.#shared = shared;
  }

  get boot(): number {
    return this.#boot;
  }

  get lockCount(): number {
    return this.#locks.heldCount;
  }

  /** The transactions that have not ended. */
  get open(): readonly Branch[] {
    return [...this.#branches.values()];
  }

  /** The transactions that voted yes, with the keys that they must keep locked. */
  get inDoubt(): readonly InDoubt[] {
    return this.open
      .filter(({ hasVoted }) => hasVoted)
      .map((branch) => {
        const { coordinator, id, sinceMs } = branch;
        return { id, coordinator, sinceMs, keys: keysOf(branch) };
      });
  }

  branch(id: string): Branch | undefined {
    return this.#branches.get(id);
  }

  /** True if the transaction committed, false if it aborted, and undefined if its outcome is unknown. */
  outcome(id: string): boolean | undefined {
    return this.#outcomes.get(id);
  }

  /** Finds an in-doubt transaction that lacks the lock on one of its keys. Returns null if there is none. */
  unlocked(): { readonly id: string; readonly key: string } | null {
    for (const branch of this.#branches.values())
      if (branch.hasVoted)
        for (const [, key] of branch.operations)
          if (!this.#locks.isHeld(key, branch)) return { id: branch.id, key };
    return null;
  }

  /** Replays the log and reacquires the locks of in-doubt transactions. */
  recover(records: readonly LogRecord[]): void {
    for (const record of records) this.#recoverRecord(record);
    if (this.#shared.bugs.has("locks-lost-on-recovery")) return;
    for (const branch of this.#branches.values())
      for (const [kind, key] of branch.operations)
        this.#locks.grant(key, kind === "r" ? "shared" : "exclusive", branch);
  }

  start(boot: number): void {
    this.#boot = boot;
  }

  /** The records that a checkpoint must keep. */
  snapshot(): readonly LogRecord[] {
    const state: LogRecord = {
      kind: "state",
      data: [...this.#data],
      outcomes: [...this.#outcomes],
    };
    if (this.#shared.bugs.has("log-truncated-in-doubt")) return [state];
    const prepared = this.open.filter(({ isPrepared }) => isPrepared);
    return [state, ...prepared.flatMap(recordsOf)];
  }

  add(branch: Branch): void {
    this.#branches.set(branch.id, branch);
    this.advance(branch);
  }

  /** Acquires the transaction's locks and reports its results, or waits at the first conflicting lock. */
  advance(branch: Branch): void {
    if (!this.#acquire(branch)) return;
    const written = new Map<string, Json>();
    branch.results = branch.operations.map((operation) => {
      const [kind, key, operand] = operation;
      const before = written.get(key) ?? this.#data.get(key) ?? null;
      if (kind === "r") return before;
      const value = after(before, operation);
      if (kind === "add" && Number(value) < 0) branch.short ??= key;
      written.set(key, value);
      return operand;
    });
    this.report(branch);
  }

  /** Retries all transactions that wait for locks, oldest first. */
  advanceAll(): void {
    const waiting = this.open.filter(({ results }) => results === null);
    waiting.sort((left, right) => comparePriorities(left.priority, right.priority));
    for (const branch of waiting)
      if (branch.results === null && this.#branches.get(branch.id) === branch) this.advance(branch);
  }

  report({ coordinator, id, results }: Branch): void {
    this.#shared.send(coordinator, {
      type: "worked",
      id,
      boot: this.#boot,
      results: results ?? [],
    });
  }

  release(branch: Branch): void {
    this.#locks.release(branch);
  }

  commit(branch: Branch): void {
    this.#apply(branch.operations);
    if (this.#shared.bugs.has("commit-applied-twice"))
      this.#applied.set(branch.id, branch.operations);
    this.end(branch.id, true);
  }

  /** For the bug `commit-applied-twice`. */
  applyAgain(id: string): void {
    this.#apply(this.#applied.get(id) ?? []);
    this.#shared.mark({ kind: "applied-again", id });
  }

  /** Counts an inquiry about the outcome, and notes `blocked` the first time for an in-doubt transaction. */
  noteInquiry(branch: Branch): void {
    const { env } = this.#shared;
    branch.questions++;
    if (branch.isBlocked || !branch.hasVoted) return;
    branch.isBlocked = true;
    const { coordinator, id, isRecovered, votedAtMs } = branch;
    const forMs = Math.round(env.clock.monotonic() - votedAtMs);
    env.note("blocked", {
      id,
      keys: keysOf(branch),
      waitingFor: coordinator,
      forMs,
      isRecovered,
    });
  }

  end(id: string, commit: boolean, wakesOthers = true): void {
    const { env, log, mark } = this.#shared;
    const branch = this.#branches.get(id);
    this.#branches.delete(id);
    this.#outcomes.set(id, commit);
    if (branch?.isPrepared) {
      log.append({ kind: "outcome", id, commit });
      mark({ kind: "learned", id, commit });
      // An earlier incarnation may have noted `blocked`.
      if (branch.isBlocked || branch.isRecovered) env.note("unblocked", { id, commit });
    }
    if (branch) this.#locks.release(branch);
    log.checkpoint();
    if (branch && wakesOthers) this.advanceAll();
  }

  #recoverRecord(record: LogRecord): void {
    if (record.kind === "state") {
      for (const [key, value] of record.data) this.#data.set(key, value);
      for (const [id, commit] of record.outcomes) this.#outcomes.set(id, commit);
    } else if (record.kind === "prepared") {
      this.#branches.set(record.id, recoveredBranch(record));
    } else if (record.kind === "committable") {
      const branch = this.#branches.get(record.id);
      if (branch) branch.isCommittable = true;
    } else if (record.kind === "outcome") {
      const branch = this.#branches.get(record.id);
      if (branch && record.commit) this.#apply(branch.operations);
      this.#branches.delete(record.id);
      this.#outcomes.set(record.id, record.commit);
    }
  }

  #acquire(branch: Branch): boolean {
    const { bugs, settings } = this.#shared;
    for (const [kind, key] of branch.operations) {
      if (kind === "r" && bugs.has("reads-without-locks")) continue;
      const mode = kind === "r" ? "shared" : "exclusive";
      // Recheck after each wound: a coordinator on this node reacts synchronously, so others can take the lock.
      for (;;) {
        const [holder] = this.#locks.conflicts(key, mode, branch);
        if (holder === undefined) break;
        const isOlder = comparePriorities(branch.priority, holder.priority) < 0;
        if (settings.deadlock === "wait-die") {
          // Wait only for younger holders, or for prepared ones, which never wait and so cannot deadlock.
          if (isOlder || holder.isPrepared) return false;
          this.#refuse(branch);
          return false;
        }
        if (!isOlder || (holder.isPrepared && !bugs.has("prepared-wounded"))) return false;
        if (holder.isPrepared) this.#locks.release(holder);
        else this.#refuse(holder as Branch, false);
        // A transaction that ran in the meantime may have wounded this one.
        if (this.#branches.get(branch.id) !== branch) return false;
      }
      this.#locks.grant(key, mode, branch);
    }
    return true;
  }

  #refuse(branch: Branch, wakesOthers = true): void {
    this.#shared.send(branch.coordinator, { type: "refused", id: branch.id });
    this.end(branch.id, false, wakesOthers);
  }

  #apply(operations: readonly Operation[]): void {
    for (const operation of operations) {
      const [kind, key] = operation;
      if (kind !== "r") this.#data.set(key, after(this.#data.get(key) ?? null, operation));
    }
  }
}

function after(before: Json, [kind, , operand]: Operation): Json {
  if (kind === "add") return balanceAfter(before, operand);
  return kind === "w" ? operand : [...(Array.isArray(before) ? before : []), operand];
}
