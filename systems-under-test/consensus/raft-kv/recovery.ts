import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { DiskContents } from "../../../harness/node/program.ts";
import { incompatibleDisk } from "../../kit/read-records.ts";
import { entrySchema, naturalSchema } from "./entry.ts";
import type { Log } from "./log.ts";
import { isPlainEntry } from "./plain-entry.ts";
import { parseSnapshot, type Snapshot } from "./snapshot.ts";

/** A node's persistent state other than its log (Raft paper, Figure 2). */
export interface HardState {
  readonly term: number;
  readonly votedFor: NodeId | null;
}

export interface Recovered {
  readonly hardState: HardState;
  readonly snapshot: Snapshot | null;
  /** The log file still has entries that the snapshot covers, and must be rewritten before the next append. */
  readonly isLogOutdated: boolean;
}

export const HARD_STATE_FILE = "hard-state";
export const LOG_FILE = "log";
export const SNAPSHOT_FILE = "snapshot";

const hardStateSchema = z.object({ term: naturalSchema, votedFor: z.string().nullable() });
const logRecordSchema = z.union([
  entrySchema,
  z.object({ truncateAfter: naturalSchema }),
  z.object({ baseIndex: naturalSchema, baseTerm: naturalSchema }),
]);

/**
 * Recovers the state from disk and loads the entries into the empty `log`.
 * @throws HarnessError naming the file and the invalid record.
 */
export function recover(contents: DiskContents, log: Log): Recovered {
  readLog(contents.get(LOG_FILE) ?? [], log);
  const snapshot = readSnapshot(contents.get(SNAPSHOT_FILE) ?? []);
  if (log.baseIndex > (snapshot?.lastIndex ?? 0)) {
    throw incompatibleDisk(
      "raft-kv",
      `disk file '${LOG_FILE}' starts after entry ${log.baseIndex}, but no snapshot covers the earlier entries`,
    );
  }
  // The log is rewritten only after the snapshot is durable, so a crash in between leaves covered entries in it.
  const isLogOutdated = snapshot !== null && log.baseIndex < snapshot.lastIndex;
  if (snapshot) log.compact(snapshot.lastIndex, snapshot.lastTerm, snapshot.configuration);
  const hardState = readHardState(contents.get(HARD_STATE_FILE) ?? [], log);
  return { hardState, snapshot, isLogOutdated };
}

function readLog(records: readonly Json[], log: Log): void {
  for (const [position, raw] of records.entries()) {
    const record = isPlainEntry(raw) ? raw : parseRecord(logRecordSchema, LOG_FILE, position, raw);
    if ("truncateAfter" in record) log.truncateAfter(record.truncateAfter);
    else if ("index" in record) log.append(record);
    else log.startAfter(record.baseIndex, record.baseTerm, log.configuration);
  }
}

function readSnapshot(records: readonly Json[]): Snapshot | null {
  if (records.length === 0) return null;
  const snapshot = parseSnapshot(records);
  if (!snapshot)
    throw incompatibleDisk("raft-kv", `disk file '${SNAPSHOT_FILE}' has an unexpected format`);
  return snapshot;
}

function readHardState([saved]: readonly Json[], log: Log): HardState {
  const hardState =
    saved === undefined
      ? { term: 0, votedFor: null }
      : parseRecord(hardStateSchema, HARD_STATE_FILE, 0, saved);
  // The two files are not written atomically, so entries of a term can survive a crash that loses its hard state. The
  // node cannot have voted in such a term, because it sends a vote only after syncing it.
  if (log.lastTerm <= hardState.term) return hardState;
  return { term: log.lastTerm, votedFor: null };
}

function parseRecord<T>(schema: z.ZodType<T>, file: string, position: number, raw: Json): T {
  const parsed = schema.safeParse(raw);
  if (parsed.success) return parsed.data;
  throw incompatibleDisk(
    "raft-kv",
    `record ${position + 1} of disk file '${file}' has an unexpected format: ${JSON.stringify(raw)}`,
  );
}
