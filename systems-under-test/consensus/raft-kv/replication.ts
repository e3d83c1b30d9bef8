import type { NodeId } from "../../../harness/core/ids.ts";
import { backedUpPrevIndex } from "./backtracking.ts";
import type { Leadership, Progress } from "./leadership.ts";
import type { PeerMessageOf } from "./messages.ts";
import { advanceTransfer, sendChunk, startTransfer } from "./snapshot-transfer.ts";
import { configurationOf, type Raft } from "./state.ts";

/** The maximum number of entries in one message. */
const BATCH_LIMIT = 256;
/** The maximum number of unacknowledged entries per follower. */
const IN_FLIGHT_LIMIT = 2048;

/**
 * The leader's side of log replication (Raft paper, section 5.3), with pipelining (dissertation, section 10.2.1).
 *
 * Entries are sent once, when the leader starts to sync their batch. If they are lost, the follower rejects the next
 * heartbeat and the leader resends them. A follower that needs compacted entries is sent the snapshot.
 */
export class Replication {
  readonly #raft: Raft;

  constructor(raft: Raft) {
    this.#raft = raft;
  }

  /** Sends a message to every follower, even if there are no new entries. */
  sendHeartbeats(): void {
    for (const peer of this.#targets()) this.#send(peer, 0);
  }

  /** Sends what each follower has not been sent yet. */
  sendNewEntries(): void {
    for (const peer of this.#targets()) this.#sendNewEntriesTo(peer);
  }

  /** Probes the followers to find where their logs match, as at the start of a term. */
  sendProbes(): void {
    for (const peer of this.#targets()) this.#send(peer, BATCH_LIMIT);
  }

  onOk(from: NodeId, message: PeerMessageOf<"append_entries_ok">): void {
    const progress = this.#heardFrom(from, message.round);
    if (!progress || message.matchIndex > this.#raft.log.lastIndex) return;
    // During a snapshot transfer this response is stale, unless it makes the snapshot unnecessary.
    if (progress.transfer && message.matchIndex < this.#raft.log.baseIndex) return;
    this.#agreeUpTo(from, progress, message.matchIndex);
  }

  onRejected(from: NodeId, message: PeerMessageOf<"append_entries_rejected">): void {
    const { env, log } = this.#raft;
    const progress = this.#heardFrom(from, message.round);
    if (!progress || progress.transfer || !isCurrent(progress, message.prevIndex)) return;
    const prevIndex = Math.min(backedUpPrevIndex(log, message), message.prevIndex - 1);
    progress.probing = true;
    progress.nextIndex = prevIndex + 1;
    // A correct follower never loses acknowledged entries. If one has lost its disk, use its new position.
    progress.matchIndex = Math.min(progress.matchIndex, prevIndex);
    env.note("back-up", { follower: from, nextIndex: progress.nextIndex });
    this.#send(from, BATCH_LIMIT);
  }

  onChunkResponse(from: NodeId, message: PeerMessageOf<"install_snapshot_ok">): void {
    const progress = this.#heardFrom(from, message.round);
    if (!progress?.transfer) return;
    if (advanceTransfer(this.#raft, from, progress.transfer, message)) {
      this.#agreeUpTo(from, progress, message.snapshotIndex);
    }
  }

  #agreeUpTo(peer: NodeId, progress: Progress, index: number): void {
    progress.transfer = null;
    progress.probing = false;
    progress.matchIndex = Math.max(progress.matchIndex, index);
    progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
    this.#sendNewEntriesTo(peer);
  }

  #heardFrom(from: NodeId, round: number): Progress | null {
    const { leadership } = this.#raft.state;
    if (!leadership || round > leadership.round) return null;
    const progress = leadership.of(from);
    progress.heardAtMs = this.#raft.env.clock.monotonic();
    progress.confirmedRound = Math.max(progress.confirmedRound, round);
    return progress;
  }

  #targets(): readonly NodeId[] {
    return this.#raft.state.leadership?.targets(configurationOf(this.#raft)) ?? [];
  }

  #sendNewEntriesTo(peer: NodeId): void {
    const { state, storage } = this.#raft;
    const progress = state.leadership?.of(peer);
    if (!progress || progress.probing) return;
    while (
      progress.nextIndex <= storage.batchedIndex &&
      progress.nextIndex - progress.matchIndex <= IN_FLIGHT_LIMIT
    ) {
      this.#send(peer, BATCH_LIMIT);
      if (progress.transfer) return;
    }
  }

  /** Sends what the follower needs next: up to `entryLimit` entries, or a chunk of the snapshot. */
  #send(peer: NodeId, entryLimit: number): void {
    const { log, state, storage } = this.#raft;
    if (!state.leadership) return;
    const progress = state.leadership.of(peer);
    if (progress.nextIndex > log.baseIndex) progress.transfer = null;
    else if (storage.snapshot) progress.transfer ??= startTransfer(storage.snapshot);
    if (progress.transfer) {
      progress.probing = true;
      sendChunk(this.#raft, peer, progress.transfer);
    } else {
      this.#sendEntries(peer, state.leadership, progress, entryLimit);
    }
  }

  #sendEntries(peer: NodeId, { round }: Leadership, progress: Progress, entryLimit: number): void {
    const { env, log, state, storage } = this.#raft;
    const { term, commitIndex } = state;
    const prevIndex = progress.nextIndex - 1;
    const to = Math.min(storage.batchedIndex, prevIndex + entryLimit);
    const entries = log.slice(prevIndex + 1, to);
    if (!progress.probing) progress.nextIndex += entries.length;
    const prevTerm = log.termAt(prevIndex);
    const type = "append_entries";
    env.send(peer, { type, term, prevIndex, prevTerm, entries, commitIndex, round });
  }
}

/** Whether a rejection refers to the current attempt, rather than being delayed or duplicated. */
function isCurrent(progress: Progress, rejectedIndex: number): boolean {
  if (rejectedIndex === 0) return false;
  if (progress.probing) return rejectedIndex === progress.nextIndex - 1;
  return rejectedIndex >= progress.matchIndex && rejectedIndex < progress.nextIndex;
}
