import { z } from "zod";
import {
  CORRUPTED_DATA,
  FILE_CORRUPTION_KINDS,
  type FileCorruption,
} from "../../../../core/faults/fault-types.ts";
import { id, json } from "../../../common/requests/reply.ts";

/**
 * The protocol between the controller and the disk helper. Each line is one JSON object, and a reply carries the id of
 * its request. Requests for the same node run sequentially.
 */

/** Where the disk helper mounts the disks, one folder per node. */
export const DISKS_FOLDER = "/faultline-disks";
/** Where the disk helper and the nodes mount the libfaketime files, one file per node. */
export const CLOCKS_FOLDER = "/faultline-clocks";
/** The disk helper copies this program into that folder, from which servers in any image can run it. */
export const IO_PROGRAM = "faultline-io";

const count = z.int().nonnegative();
/** Node names are used as file names. */
const node = z.string().regex(/^[\w.-]+$/);

/** `stale`: one chunk gets back the contents that it had in the last snapshot. */
export type DiskCorruption = FileCorruption | { readonly kind: "stale"; readonly seed: number };

const corruption: z.ZodType<DiskCorruption> = z.union([
  z.strictObject({
    kind: z.enum(FILE_CORRUPTION_KINDS),
    bound: z.enum(["found-out", "none"]),
    seed: count,
    file: z.string().optional(),
    data: z.enum(CORRUPTED_DATA).optional(),
  }),
  z.strictObject({ kind: z.literal("stale"), seed: count }),
]);

export const requestSchema = z.discriminatedUnion("op", [
  /** Creates and mounts a disk of this size. If the size is null, uses an existing folder. */
  z.strictObject({ id, op: z.literal("open"), node, megabytes: z.int().positive().nullable() }),
  /** Discards unsynced data. No other container may have the disk mounted. */
  z.strictObject({ id, op: z.literal("cut-power"), node, keepsMetadata: z.boolean() }),
  z.strictObject({ id, op: z.literal("flush-on-rename"), node, isOn: z.boolean() }),
  /** Remembers the contents of all files, for `stale` damage. */
  z.strictObject({ id, op: z.literal("snapshot"), node }),
  z.strictObject({ id, op: z.literal("mark-initial-data"), node }),
  /** Writes files, whose contents are in Base64, and syncs the disk. */
  z.strictObject({ id, op: z.literal("write"), node, files: z.record(z.string(), z.string()) }),
  z.strictObject({ id, op: z.literal("fill"), node }),
  z.strictObject({ id, op: z.literal("free"), node }),
  /** Asks whether the disk has any data that this kind of corruption applies to. */
  z.strictObject({ id, op: z.literal("can-corrupt"), node, corruption }),
  z.strictObject({ id, op: z.literal("corrupt"), node, corruption }),
  /** Writes the line that this node's libfaketime reads. */
  z.strictObject({ id, op: z.literal("set-clock"), node, line: z.string() }),
]);
export type DiskHelperRequest = z.infer<typeof requestSchema>;

/** `device` is null for a folder. */
export const openedSchema = z.strictObject({ device: z.string().nullable() });

const changedFile = z.strictObject({
  /** Relative to the root of the node's disk. */
  file: z.string().min(1),
  /** Null if the file did not exist. */
  bytesBefore: count.nullable(),
  bytesAfter: count.nullable(),
});
export type ChangedFile = z.infer<typeof changedFile>;

export const powerCutSchema = z.strictObject({
  /** The files that differ from what the node last saw. */
  changed: z.array(changedFile).readonly(),
  /** The loop device that has the data now. It changes if the old one is still mounted elsewhere. */
  device: z.string(),
  /** Whether the unsynced file written just before the power loss is gone. */
  isProven: z.boolean(),
  tookMs: z.number(),
});
export type PowerCut = z.infer<typeof powerCutSchema>;

export const spaceSchema = z.strictObject({
  sizeBytes: count,
  /** The available space, as `df` reports it. */
  availableBytes: count,
  ballastBytes: count,
  /** The error from writing one more block, such as `ENOSPC`. Null if the write succeeded. */
  refusal: z.string().nullable(),
});
export type Space = z.infer<typeof spaceSchema>;

export const corruptibleSchema = z.strictObject({ canCorrupt: z.boolean() });

export const corruptedSchema = z.strictObject({
  holds: z.boolean(),
  isDetected: z.boolean(),
  evidence: z.record(z.string(), json),
});

export const doneSchema = z.strictObject({});
