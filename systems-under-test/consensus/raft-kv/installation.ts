import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { PeerMessageOf } from "./messages.ts";
import { parseSnapshot, type Snapshot } from "./snapshot.ts";
import type { Raft } from "./state.ts";

type Chunk = PeerMessageOf<"install_snapshot">;

/** The part of a leader's snapshot that has arrived. */
interface Assembly {
  readonly term: number;
  readonly snapshotIndex: number;
  readonly records: Json[];
}

/**
 * The follower's side of InstallSnapshot (Raft paper, section 7). The node keeps using its log until all chunks have
 * arrived and the snapshot is durable. The snapshot then replaces the log atomically.
 */
export class Installation {
  readonly #raft: Raft;
  readonly #onInstalled: (snapshot: Snapshot) => void;
  #assembly: Assembly | null = null;

  /** `onInstalled` is called once the snapshot is durable and the log has been compacted. */
  constructor(raft: Raft, onInstalled: (snapshot: Snapshot) => void) {
    this.#raft = raft;
    this.#onInstalled = onInstalled;
  }

  /** Handles a chunk from the current term's leader. */
  onChunk(leader: NodeId, chunk: Chunk): void {
    const { state, storage } = this.#raft;
    if (chunk.snapshotIndex <= state.commitIndex) {
      this.#assembly = null;
      storage.whenDurable(() => this.#acknowledge(leader, chunk, true));
      return;
    }
    const { records } = this.#assemble(chunk);
    if (chunk.offset === records.length) for (const record of chunk.records) records.push(record);
    if (records.length < chunk.total) this.#acknowledge(leader, chunk, false);
    // While another snapshot is being saved, do nothing. The leader will resend the last chunk.
    else if (!storage.savingSnapshot) this.#install(leader, chunk, records);
  }

  /** The partial snapshot for this chunk. A chunk of another term or snapshot discards the previous one. */
  #assemble({ snapshotIndex, term }: Chunk): Assembly {
    const current = this.#assembly;
    if (current?.term === term && current.snapshotIndex === snapshotIndex) return current;
    const assembly = { term, snapshotIndex, records: [] };
    this.#assembly = assembly;
    return assembly;
  }

  #install(leader: NodeId, chunk: Chunk, records: readonly Json[]): void {
    const { bugs, env, storage } = this.#raft;
    const parsed = parseSnapshot(records);
    this.#assembly = null;
    if (parsed?.lastIndex !== chunk.snapshotIndex) {
      env.note("garbled-snapshot", { from: leader, lastIndex: chunk.snapshotIndex });
      return;
    }
    const snapshot = bugs.has("snapshot-without-term") ? { ...parsed, lastTerm: 0 } : parsed;
    storage.saveSnapshot(snapshot, () => {
      env.note("snapshot-installed", { lastIndex: snapshot.lastIndex });
      this.#onInstalled(snapshot);
      this.#acknowledge(leader, chunk, true);
    });
  }

  #acknowledge(leader: NodeId, { round, snapshotIndex, term }: Chunk, installed: boolean): void {
    const { env, state } = this.#raft;
    if (state.term !== term) return;
    const offset = this.#assembly?.records.length ?? 0;
    const type = "install_snapshot_ok";
    env.send(leader, { type, term, snapshotIndex, offset, installed, round });
  }
}
