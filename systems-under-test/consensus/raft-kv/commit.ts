import { assert } from "../../../harness/core/assert.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { KeyValueStore } from "../../kit/building-blocks/key-value/key-value-store.ts";
import { compactWhenDue } from "./compaction.ts";
import { reachedBy } from "./configuration.ts";
import type { Entry } from "./entry.ts";
import type { Leadership } from "./leadership.ts";
import type { Snapshot } from "./snapshot.ts";
import { configurationOf, type Raft } from "./state.ts";

/** Called for each committed entry in order, with the state machine's reply. */
export type OnApplied = (entry: Entry, reply: Body | null) => void;

/** Advances the commit index and applies the committed entries. */
export class Commit {
  readonly #raft: Raft;
  readonly #machine: KeyValueStore;
  readonly #onApplied: OnApplied;
  /** The last log index when the node started. */
  #recoveredIndex = 0;

  constructor(raft: Raft, machine: KeyValueStore, onApplied: OnApplied) {
    this.#raft = raft;
    this.#machine = machine;
    this.#onApplied = onApplied;
  }

  /** See {@link KeyValueStore.changeCount}. */
  get changeCount(): number {
    return this.#machine.changeCount;
  }

  /** Restores the snapshot that was recovered from disk. */
  start(): void {
    const { log, storage } = this.#raft;
    this.#recoveredIndex = log.lastIndex;
    if (storage.snapshot) this.restore(storage.snapshot);
  }

  /** Restores a snapshot, unless this node has already committed that far. */
  restore(snapshot: Snapshot): void {
    const { bugs, state } = this.#raft;
    if (snapshot.lastIndex <= state.commitIndex) return;
    const old = bugs.has("snapshot-keeps-deleted") ? [...this.#machine.records()] : [];
    this.#machine.restore(
      [...old.filter((it) => "key" in it), ...snapshot.state],
      snapshot.changeCount,
    );
    state.commitIndex = snapshot.lastIndex;
    state.appliedIndex = snapshot.lastIndex;
  }

  /**
   * A leader commits an entry of its own term once it is durable on a majority, and earlier entries commit with it. An
   * entry of an earlier term can be on a majority and still be overwritten by a leader with a later last term (Raft
   * paper, section 5.4.2 and Figure 8).
   */
  advanceAsLeader(): void {
    const { bugs, log, state } = this.#raft;
    if (!state.leadership) return;
    const index = this.#replicatedIndex(state.leadership);
    if (index <= state.commitIndex) return;
    if (log.termAt(index) === state.term || bugs.has("commit-older-term")) this.#advanceTo(index);
  }

  /** A follower adopts the leader's commit index, as far as its own log is known to match. */
  advanceAsFollower(leaderCommitIndex: number, agreedIndex: number): void {
    const { bugs, log, state } = this.#raft;
    const limit = bugs.has("commit-unmatched-entries") ? log.lastIndex : agreedIndex;
    const index = Math.min(leaderCommitIndex, limit);
    if (index > state.commitIndex) this.#advanceTo(index);
    if (bugs.has("apply-before-commit")) this.#applyUpTo(agreedIndex);
  }

  #replicatedIndex(leadership: Leadership): number {
    const { bugs, storage } = this.#raft;
    const configuration = configurationOf(this.#raft);
    if (!bugs.has("learner-in-quorum") || leadership.learners.length === 0) {
      return leadership.majorityMatchIndex(configuration, storage.durableIndex);
    }
    const followers = leadership.targets(configuration);
    const matches = followers.map((node) => leadership.of(node).matchIndex);
    const quorum = Math.floor(configuration.voters.length / 2) + 1;
    return reachedBy(quorum, [storage.durableIndex, ...matches]);
  }

  #advanceTo(index: number): void {
    const { log, state } = this.#raft;
    assert(
      index > state.commitIndex,
      () => `commit index ${state.commitIndex} would not advance with ${index}`,
    );
    assert(
      index <= log.lastIndex,
      () => `commit index ${index} is beyond the log's end ${log.lastIndex}`,
    );
    state.commitIndex = index;
    this.#applyUpTo(index);
    compactWhenDue(this.#raft, this.#machine);
  }

  #applyUpTo(index: number): void {
    const { log, state } = this.#raft;
    while (state.appliedIndex < index) {
      state.appliedIndex++;
      const entry = log.at(state.appliedIndex);
      this.#onApplied(entry, this.#apply(entry));
    }
  }

  #apply({ command, index }: Entry): Body | null {
    if (command.op === "noop") return null;
    if (command.op === "configure")
      return { type: "raft.change_ok", members: command.configuration.voters };
    if (this.#raft.bugs.has("forget-sessions") && index <= this.#recoveredIndex) {
      return this.#machine.applyAgain(command);
    }
    return this.#machine.apply(command);
  }
}
