import { z } from "zod";
import type { Json } from "../../../harness/core/values/json.ts";
import {
  type StateRecord,
  stateRecordOf,
} from "../../kit/building-blocks/key-value/state-record.ts";
import type { Configuration } from "./configuration.ts";
import { configurationSchema, naturalSchema } from "./entry.ts";

/** The state after the entry at `lastIndex`, which replaces the log up to that entry (Raft paper, section 7). */
export interface Snapshot {
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly configuration: Configuration;
  readonly changeCount: number;
  readonly state: readonly StateRecord[];
}

/** A snapshot being sent to one follower, one chunk at a time. */
export interface Transfer {
  readonly snapshot: Snapshot;
  readonly records: readonly Json[];
  /** The follower has the records before this one. */
  offset: number;
}

const headerSchema = z.object({
  lastIndex: naturalSchema.min(1),
  lastTerm: naturalSchema,
  configuration: configurationSchema,
  changeCount: naturalSchema,
});

/** Serializes a snapshot for disk and for messages: a header record followed by the state records. */
export function snapshotRecords({ state, ...header }: Snapshot): readonly Json[] {
  return [header, ...state];
}

/** Parses a snapshot from its records. Returns null if they are invalid. */
export function parseSnapshot(records: readonly Json[]): Snapshot | null {
  const header = headerSchema.safeParse(records[0]);
  if (!header.success) return null;
  const state: StateRecord[] = [];
  for (let i = 1; i < records.length; i++) {
    const record = stateRecordOf(records[i] as Json);
    if (record === null) return null;
    state.push(record);
  }
  return { ...header.data, state };
}
