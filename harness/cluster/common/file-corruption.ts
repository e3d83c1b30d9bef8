import {
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import { decodeRecords } from "../../node/decode-records.ts";
import { RECORDS_SUFFIX, recordFiles } from "../../node/durable-length.ts";
import type { CorruptionVerification, FileCorruption } from "../cluster.ts";
import { planCorruption, type RecordFile } from "./corruption-plan.ts";

/** Whether the folder has any data that this kind of corruption applies to. */
export function canCorruptFiles(folder: string, damage: FileCorruption): boolean {
  return planCorruption(filesIn(folder), damage) !== null;
}

/** Permanently corrupts the disk of a stopped node. Verified by reading it back as the node's host will. */
export function corruptRecordFiles(folder: string, damage: FileCorruption): CorruptionVerification {
  const { bound, kind } = damage;
  const draft = planCorruption(filesIn(folder), damage);
  if (draft === null) {
    const error = "the disk has no data that this kind of corruption applies to";
    return { holds: false, isFoundOut: false, evidence: { kind, error } };
  }
  for (const file of draft.damaged) write(folder, file);
  const after = filesIn(folder);
  const isDone = draft.damaged.every(({ file, bytes }) =>
    after.some((each) => each.file === file && each.bytes.equals(bytes)),
  );
  const foundOut = after.flatMap(({ file, bytes }) => {
    const { damage: found } = decodeRecords(file, bytes);
    return found ? [{ file, ...found }] : [];
  });
  const isFoundOut = foundOut.length > 0;
  return {
    holds: isDone && (isFoundOut || bound === "none"),
    isFoundOut,
    evidence: { kind, ...draft.evidence, foundOut },
  };
}

function filesIn(folder: string): readonly RecordFile[] {
  const files = existsSync(folder) ? recordFiles(folder) : [];
  return files.map((file) => ({ file, bytes: readFileSync(pathOf(folder, file)) }));
}

function write(folder: string, { file, bytes }: RecordFile): void {
  const fd = openSync(pathOf(folder, file), "r+");
  try {
    for (let written = 0; written < bytes.length; )
      written += writeSync(fd, bytes, written, bytes.length - written, written);
    ftruncateSync(fd, bytes.length);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

function pathOf(folder: string, file: string): string {
  return path.join(folder, file + RECORDS_SUFFIX);
}
