import { assert } from "../../../harness/core/assert.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { DiskContents, Env } from "../../../harness/node/program.ts";
import { DurableWrites } from "../../kit/durable-writes.ts";
import type { RaftBug } from "./bugs.ts";
import type { Configuration } from "./configuration.ts";
import type { Entry } from "./entry.ts";
import { Log, type LogView } from "./log.ts";
import { HARD_STATE_FILE, type HardState, LOG_FILE, recover, SNAPSHOT_FILE } from "./recovery.ts";
import { type Snapshot, snapshotRecords } from "./snapshot.ts";

/**
 * The log, the hard state and the snapshot, in memory and on disk. Writes are volatile until a sync, so send
 * acknowledgments and votes only from within {@link Storage.whenDurable}.
 */
export class Storage {
  readonly #env: Env;
  readonly #bugs: ReadonlySet<RaftBug>;
  readonly #lazy: boolean;
  readonly #onSyncStarted: () => void;
  readonly #log: Log;
  #snapshot: Snapshot | null = null;
  #savingSnapshot = false;
  readonly #writes: DurableWrites;
  /** The number of writes up to the last one of the hard state. */
  #hardStateVersion = 0;
  #syncing = false;
  /** Entries up to this index are unchanged since the current sync started. */
  #syncingIndex = 0;
  #durableIndex = 0;

  /** `onSyncStarted` is called when a batch of writes is complete and its sync starts. */
  constructor(
    env: Env,
    bugs: ReadonlySet<RaftBug>,
    initial: Configuration,
    onSyncStarted: () => void,
  ) {
    this.#env = env;
    this.#bugs = bugs;
    this.#lazy = bugs.has("ack-before-sync");
    this.#log = new Log(initial);
    this.#onSyncStarted = onSyncStarted;
    this.#writes = new DurableWrites(env, false, {
      onSyncStarted: () => {
        this.#syncing = true;
        this.#syncingIndex = this.#log.lastIndex;
        onSyncStarted();
      },
      onSynced: () => {
        this.#syncing = false;
        this.#durableIndex = this.#syncingIndex;
      },
    });
  }

  get log(): LogView {
    return this.#log;
  }

  /** The latest durable snapshot. */
  get snapshot(): Snapshot | null {
    return this.#snapshot;
  }

  /** Whether a snapshot is being saved. Only one can be saved at a time. */
  get savingSnapshot(): boolean {
    return this.#savingSnapshot;
  }

  /** Entries up to this index survive a crash. */
  get durableIndex(): number {
    return this.#lazy ? this.#log.lastIndex : this.#durableIndex;
  }

  /** Entries up to this index belong to a batch whose sync has started or completed. */
  get batchedIndex(): number {
    if (this.#lazy) return this.#log.lastIndex;
    return this.#syncing ? this.#syncingIndex : this.#durableIndex;
  }

  /** Recovers the state from disk. @throws HarnessError naming the file and the invalid record. */
  recover(contents: DiskContents): HardState {
    const { hardState, snapshot, isLogOutdated } = recover(contents, this.#log);
    this.#snapshot = snapshot;
    this.#durableIndex = this.#log.lastIndex;
    // An installed snapshot can end beyond the log file, and the next append would then leave a gap in the file.
    if (isLogOutdated) this.#rewriteLog();
    return hardState;
  }

  saveHardState({ term, votedFor }: HardState): void {
    if (this.#bugs.has("forget-vote")) return;
    this.#env.disk.overwrite(HARD_STATE_FILE, [{ term, votedFor }]);
    this.#writes.add();
    this.#hardStateVersion = this.#writes.version;
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.#log.append(entry);
      this.#env.disk.append(LOG_FILE, entry);
    }
    this.#writes.add();
  }

  truncateAfter(index: number): void {
    this.#log.truncateAfter(index);
    this.#env.disk.append(LOG_FILE, { truncateAfter: index });
    this.#writes.add();
    this.#durableIndex = Math.min(this.#durableIndex, index);
    this.#syncingIndex = Math.min(this.#syncingIndex, index);
  }

  /**
   * Writes a snapshot, compacts the log once the snapshot is durable, and calls `onSaved`. A crash in between leaves
   * both on disk.
   */
  saveSnapshot(snapshot: Snapshot, onSaved: () => void): void {
    assert(!this.#savingSnapshot, "two snapshots are being saved");
    this.#savingSnapshot = true;
    this.#env.disk.overwrite(SNAPSHOT_FILE, snapshotRecords(snapshot));
    this.#writes.add();
    this.#writes.whenDurable(() => {
      this.#savingSnapshot = false;
      this.#snapshot = snapshot;
      this.#compactLog(snapshot);
      onSaved();
    });
  }

  /** Calls `run` once all earlier writes are durable, or immediately if they already are. */
  whenDurable(run: () => void): void {
    const { durableVersion, version } = this.#writes;
    if (this.#lazy && durableVersion < version && durableVersion >= this.#hardStateVersion) {
      this.#writes.syncLater();
      this.#onSyncStarted();
      run();
    } else {
      this.#writes.whenDurable(run);
    }
  }

  /** Handles `LAZY_SYNC_TIMER`, which only the bug `ack-before-sync` sets. */
  onLazySyncTimer(): void {
    this.#writes.onLazySyncTimer();
  }

  #compactLog({ lastIndex, lastTerm, configuration }: Snapshot): void {
    this.#log.compact(lastIndex, lastTerm, configuration);
    this.#rewriteLog();
    // The snapshot makes the entries that it covers durable. An emptied log has no entries beyond it.
    const upToDate = (index: number) => Math.max(lastIndex, Math.min(index, this.#log.lastIndex));
    this.#durableIndex = upToDate(this.#durableIndex);
    this.#syncingIndex = upToDate(this.#syncingIndex);
  }

  #rewriteLog(): void {
    const { baseIndex, lastIndex } = this.#log;
    const base: Json = { baseIndex, baseTerm: this.#log.termAt(baseIndex) };
    this.#env.disk.overwrite(LOG_FILE, [base, ...this.#log.slice(baseIndex + 1, lastIndex)]);
    this.#writes.add();
  }
}
