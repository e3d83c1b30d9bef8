// What a stepper reports about its data folder. ../native/protocol.h has the same numbers and layouts.

import { assertNever } from "../../../core/assert.ts";
import { FAILING_CALLS, type FailingCall } from "../../../core/faults/fault-types.ts";
import type { DiskCall } from "../../../core/faults/io-sites.ts";

const KINDS = [
  "called",
  "heldBefore",
  "heldAfter",
  "wrote",
  "resized",
  "zeroed",
  "created",
  "removed",
  "replaced",
  "renamed",
  "exchanged",
  "syncStarted",
  "syncEnded",
  "syncFailed",
  "mapped",
  "torn",
] as const;
const EVENT_BYTES = 40;

/** A call that is about to read or change the disk. Paths are relative to the data folder. */
export interface Call {
  readonly call: FailingCall;
  /** The system call, such as `fdatasync`. */
  readonly name: string;
  readonly path: string;
  /** The old name of a rename, and otherwise empty. */
  readonly oldPath: string;
  /** Whether a kill can end this write after a part of its bytes. */
  readonly canTear: boolean;
  /** As `CallOrder` gives it. */
  readonly follows?: DiskCall | undefined;
}

export interface ByteRange {
  readonly offset: number;
  readonly size: number;
}

export interface Removal {
  readonly inode: number;
  readonly path: string;
  readonly mode: number;
  /** Of a symbolic link. */
  readonly target: string;
  readonly isLastName: boolean;
}

/** A change that a call has made. */
export type DiskChange =
  | {
      readonly kind: "wrote";
      readonly inode: number;
      readonly offset: number;
      readonly bytes: Buffer;
      readonly isDirect: boolean;
      /** How long ago the bytes may have been stored in a mapping. */
      readonly ageUs: number;
    }
  | { readonly kind: "resized"; readonly inode: number; readonly size: number }
  | ({ readonly kind: "zeroed"; readonly inode: number } & ByteRange)
  /** A hard link has a known inode. A temporary file has an empty path. */
  | {
      readonly kind: "created";
      readonly inode: number;
      readonly path: string;
      readonly mode: number;
    }
  | ({ readonly kind: "removed" } & Removal)
  /** A part of the next rename. */
  | ({ readonly kind: "replaced" } & Removal)
  | {
      readonly kind: "renamed" | "exchanged";
      readonly inodes: readonly number[];
      readonly path: string;
      readonly oldPath: string;
    };

/** The inode is 0 for all files. */
export interface Sync extends ByteRange {
  readonly inode: number;
  readonly isDataOnly: boolean;
}

export type DiskEvent =
  | DiskChange
  | ({ readonly kind: "called" | "heldBefore" } & Call)
  | ({ readonly kind: "syncStarted" | "syncFailed" } & Sync)
  | { readonly kind: "mapped"; readonly inode: number }
  | {
      readonly kind: "torn";
      readonly path: string;
      readonly written: number;
      readonly size: number;
    }
  | { readonly kind: "heldAfter" | "syncEnded" };

export function diskEventOf(data: Buffer): DiskEvent {
  const kind = KINDS[data.readUInt32LE()] as DiskEvent["kind"];
  const long = (at: number): number => data.readUInt32LE(at) + data.readInt32LE(at + 4) * 2 ** 32;
  const [detail, inode, offset, size] = [data.readUInt32LE(4), long(8), long(16), long(24)];
  if (kind === "wrote")
    return {
      kind,
      inode,
      offset,
      bytes: data.subarray(EVENT_BYTES),
      ageUs: long(32) / 1_000,
      isDirect: detail === 1,
    };
  const [name = "", path = "", other = ""] = data.toString("utf8", EVENT_BYTES).split("\0");
  switch (kind) {
    case "called":
    case "heldBefore":
      return {
        kind,
        call: FAILING_CALLS[detail] as FailingCall,
        name,
        path,
        oldPath: other,
        canTear: size === 1,
      };
    case "resized":
    case "zeroed":
      return { kind, inode, offset, size };
    case "created":
      return { kind, inode, path, mode: detail };
    case "removed":
    case "replaced":
      return { kind, inode, path, mode: detail, target: other, isLastName: size === 0 };
    case "renamed":
    case "exchanged":
      return { kind, inodes: [inode, offset], path, oldPath: other };
    case "mapped":
      return { kind, inode };
    case "torn":
      return { kind, path, written: offset, size };
    case "syncStarted":
    case "syncFailed":
      return { kind, inode, offset, size, isDataOnly: detail === 1 };
    case "heldAfter":
    case "syncEnded":
      return { kind };
    default:
      return assertNever(kind);
  }
}
