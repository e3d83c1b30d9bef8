import { assert } from "../../../harness/core/assert.ts";
import type { NodeId } from "../../../harness/core/ids.ts";
import { backupHint } from "./backtracking.ts";
import type { Entry } from "./entry.ts";
import type { PeerMessageOf } from "./messages.ts";
import type { Raft } from "./state.ts";

/**
 * The follower's side of log replication (Raft paper, Figure 2, "AppendEntries RPC"). `message.term` must be the
 * current term. Returns the index up to which the log now matches the leader's, or null if it rejects the entries.
 */
export function acceptEntries(
  raft: Raft,
  leader: NodeId,
  message: PeerMessageOf<"append_entries">,
): number | null {
  const { bugs, log, storage } = raft;
  const { prevIndex, prevTerm, entries } = message;
  const agreedIndex = prevIndex + entries.length;
  if (!holdsPrevious(raft, prevIndex, prevTerm)) {
    if (bugs.has("ack-rejected")) acknowledge(raft, leader, message, agreedIndex);
    else rejectEntries(raft, leader, message);
    return null;
  }
  if (bugs.has("truncate-on-append") && agreedIndex < log.lastIndex && entries.length > 0) {
    storage.truncateAfter(Math.max(agreedIndex, log.baseIndex));
  }
  if (entries.length > 0) appendNew(raft, entries);
  acknowledge(raft, leader, message, agreedIndex);
  return agreedIndex;
}

/** Rejects a message because the log lacks the preceding entry or because the sender's term is stale. */
export function rejectEntries(
  raft: Raft,
  leader: NodeId,
  message: PeerMessageOf<"append_entries">,
): void {
  const { prevIndex, prevTerm, round } = message;
  raft.env.send(leader, {
    type: "append_entries_rejected",
    term: raft.state.term,
    prevIndex,
    ...backupHint(raft.log, prevIndex, prevTerm),
    round,
  });
}

function holdsPrevious({ bugs, log }: Raft, prevIndex: number, prevTerm: number): boolean {
  // With this bug the snapshot's term is unknown, and it matches any term.
  if (bugs.has("snapshot-without-term") && prevIndex === log.baseIndex) return true;
  return log.holds(prevIndex, prevTerm);
}

function appendNew(raft: Raft, entries: readonly Entry[]): void {
  const { log, storage } = raft;
  const fresh = entries.filter((entry) => !log.holds(entry.index, entry.term));
  const first = fresh[0];
  if (!first) return;
  if (first.index <= log.lastIndex) truncateAfter(raft, first.index - 1);
  storage.append(fresh);
}

function truncateAfter({ env, log, state, storage }: Raft, index: number): void {
  assert(
    index >= state.commitIndex,
    `cannot truncate the log after entry ${index}: entries up to ${state.commitIndex} are committed`,
  );
  env.note("truncate", { after: index, dropped: log.lastIndex - index });
  storage.truncateAfter(index);
}

/**
 * Acknowledges only durable entries. New entries are acknowledged after their sync. A heartbeat is acknowledged
 * immediately, up to the durable index, so that reads do not wait for the disk.
 *
 * The acknowledgment is dropped if the term changes first, because a later leader may have truncated the entries.
 */
function acknowledge(
  raft: Raft,
  leader: NodeId,
  message: PeerMessageOf<"append_entries">,
  agreedIndex: number,
): void {
  const { env, storage } = raft;
  const { entries, round, term } = message;
  if (entries.length > 0) {
    acknowledgeLater(raft, leader, message, agreedIndex);
    return;
  }
  const matchIndex = Math.min(agreedIndex, storage.durableIndex);
  env.send(leader, { type: "append_entries_ok", term, matchIndex, round });
}

function acknowledgeLater(
  { env, state, storage }: Raft,
  leader: NodeId,
  { round, term }: PeerMessageOf<"append_entries">,
  matchIndex: number,
): void {
  storage.whenDurable(() => {
    if (state.term === term)
      env.send(leader, { type: "append_entries_ok", term, matchIndex, round });
  });
}
