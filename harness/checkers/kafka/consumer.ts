import { type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { type Batch, batchesIn, isRebalanced, keysIn, lacksResult } from "./jepsen-operations.ts";
import type { Poll } from "./log-history.ts";

/** Where a consumer is in one log. */
interface Position {
  readonly next: number;
  /** Whether the consumer has read the log from its beginning up to here. */
  readonly isFromStart: boolean;
  /** Whether the key was assigned again since. Not every history says whether that was a seek to the beginning. */
  readonly mayRestart: boolean;
}

const BEGINNING: Position = { next: 0, isFromStart: true, mayRestart: false };

export type ConsumerPoll = Poll & Batch & Omit<Position, "next">;

/** Follows the consumer of one process, because Jepsen's polls do not record where they started. */
export class Consumer {
  readonly #logsRebalances: boolean;
  /** A rebalance may move a subscribed consumer. */
  #isSubscribed = false;
  /** Null until the first assign or subscribe. */
  #keys: ReadonlySet<string> | null = null;
  /** Only the known positions. */
  readonly #positions = new Map<string, Position>();
  /** The last operation, if that was a poll with a result. */
  #lastPoll: { invoke: Op; end: Op; batches: readonly Batch[] } | null = null;

  /** @param logsRebalances whether an operation without a rebalance log had no rebalance. */
  constructor(logsRebalances: boolean) {
    this.#logsRebalances = logsRebalances;
  }

  mayPoll(key: string): boolean {
    // A subscription covers whole topics, which can hold more keys than it names.
    return this.#isSubscribed || (this.#keys?.has(key) ?? true);
  }

  /** Takes an assign or a subscribe. A consumer keeps its position in the keys that stay assigned, unless it seeks. */
  reassign(operation: Operation): void {
    const { completion, invoke } = operation;
    const keys = keysIn(invoke);
    if (outcomeOf(operation) === "fail") return;
    this.#isSubscribed = invoke.f === "subscribe";
    this.#keys = keys;
    this.#lastPoll = null;
    for (const [key, position] of this.#positions)
      if (this.#isSubscribed || !keys.has(key)) this.#positions.delete(key);
      else this.#positions.set(key, { ...position, mayRestart: true });
    if (!this.#isSubscribed && (invoke.seekToBeginning || completion?.seekToBeginning))
      for (const key of keys) this.#positions.set(key, BEGINNING);
  }

  forgetPositions(): void {
    this.#positions.clear();
  }

  /** Takes a completed send, poll or txn, and returns its polls with their start offsets. */
  follow(invoke: Op, end: Op): readonly ConsumerPoll[] {
    const batches = batchesIn(end);
    const isOk = end.type === "ok";
    const hasResults = !lacksResult(invoke, end);
    this.#lastPoll = isOk && hasResults && invoke.f === "poll" ? { invoke, end, batches } : null;
    if (!hasResults)
      // Maelstrom's client moves on even if the poll then fails to commit, so a seek no longer tells where it is.
      for (const [key, { next }] of this.#positions)
        if (isOk || next === BEGINNING.next) this.#positions.delete(key);
    const polls = batches.map((batch) => {
      // After an abort, a client may or may not rewind, and its rebalance log may be missing.
      const isContinuous = isOk && hasResults && !this.#mayBeRebalanced(batch.key, end);
      return { invoke, end, isSettled: false, ...batch, ...this.#advance(batch, isContinuous) };
    });
    if (this.#isSubscribed) this.forgetPositions();
    return polls;
  }

  /** The consumer's last poll, if it started at `settledNs` or later and found nothing in the assigned key. */
  emptyLastPoll(key: string, settledNs: number) {
    if (this.#lastPoll === null || this.#isSubscribed || !this.#keys?.has(key)) return null;
    const { batches, end, invoke } = this.#lastPoll;
    if (invoke.time < settledNs || batches.some((batch) => batch.key === key)) return null;
    return { invoke, end, position: this.#positions.get(key) };
  }

  #mayBeRebalanced(key: string, end: Op): boolean {
    return this.#logsRebalances ? isRebalanced(key, end) : this.#isSubscribed;
  }

  /** Moves past a batch, and returns where its poll started. */
  #advance({ key, pairs }: Batch, isContinuous: boolean) {
    if (!isContinuous) this.#positions.delete(key);
    const before = this.#positions.get(key);
    const first = pairs[0]?.[0] ?? 0;
    const next = (pairs.at(-1)?.[0] ?? 0) + 1;
    const isFromStart = first === BEGINNING.next || before?.isFromStart === true;
    if (isContinuous) this.#positions.set(key, { next, isFromStart, mayRestart: false });
    return { from: before?.next ?? first, isFromStart, mayRestart: before?.mayRestart ?? false };
  }
}
