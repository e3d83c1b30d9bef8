import type { NodeId } from "../../../harness/core/ids.ts";
import type { PeerMessageOf } from "./messages.ts";
import { type Snapshot, snapshotRecords, type Transfer } from "./snapshot.ts";
import type { Raft } from "./state.ts";

export function startTransfer(snapshot: Snapshot): Transfer {
  return { snapshot, records: snapshotRecords(snapshot), offset: 0 };
}

/**
 * Sends the next snapshot chunk (Raft paper, Figure 13, "InstallSnapshot RPC"). Every heartbeat resends the chunk until
 * it is acknowledged, so a lost chunk needs no separate timer.
 */
export function sendChunk(raft: Raft, to: NodeId, transfer: Transfer): void {
  const { env, settings, state } = raft;
  const { offset, records, snapshot } = transfer;
  env.send(to, {
    type: "install_snapshot",
    term: state.term,
    snapshotIndex: snapshot.lastIndex,
    offset,
    total: records.length,
    records: records.slice(offset, offset + settings.snapshotChunk),
    round: state.leadership?.round ?? 0,
  });
}

/** Returns whether the follower has the whole snapshot. If not, sends the next chunk unless it is in flight. */
export function advanceTransfer(
  raft: Raft,
  from: NodeId,
  transfer: Transfer,
  message: PeerMessageOf<"install_snapshot_ok">,
): boolean {
  if (message.snapshotIndex !== transfer.snapshot.lastIndex) return false;
  if (message.installed) return true;
  if (message.offset !== transfer.offset && message.offset < transfer.records.length) {
    transfer.offset = message.offset;
    sendChunk(raft, from, transfer);
  }
  return false;
}
