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
import type { CorruptionVerification } from "../../cluster/cluster.ts";
import type { FileCorruption } from "../../core/faults/fault-types.ts";
import { decodeRecords } from "../../node/decode-records.ts";
import { RECORDS_SUFFIX, recordFiles } from "../../node/durable-length.ts";
import { planCorruption, type RecordFile } from "./corruption-plan.ts";

/** Whether the folder has any data that this kind of corruption applies to. */
export function canCorruptFiles(folder: string, corruption: FileCorruption): boolean {
  return planCorruption(filesIn(folder), corruption) !== null;
}

/** Permanently corrupts the disk of a stopped node. Verified by reading it back as the node's host will. */
export function corruptRecordFiles(
  folder: string,
  corruption: FileCorruption,
): CorruptionVerification {
  const { bound, kind } = corruption;
  const draft = planCorruption(filesIn(folder), corruption);
  if (draft === null) {
    const error = "the disk has no data that this kind of corruption applies to";
    return { holds: false, isDetected: false, evidence: { kind, error } };
  }
  for (const file of draft.corrupted) write(folder, file);
  const after = filesIn(folder);
  const isDone = draft.corrupted.every(({ file, bytes }) =>
    after.some((each) => each.file === file && each.bytes.equals(bytes)),
  );
  const detected = after.flatMap(({ file, bytes }) => {
    const { corruption: found } = decodeRecords(file, bytes);
    return found ? [{ file, ...found }] : [];
  });
  const isDetected = detected.length > 0;
  return {
    holds: isDone && (isDetected || bound === "none"),
    isDetected,
    evidence: { kind, ...draft.evidence, foundOut: detected },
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
