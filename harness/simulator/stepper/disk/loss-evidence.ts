import { assertNever } from "../../../core/assert.ts";
import type { LostData } from "../../../core/faults/lost-data.ts";
import type { Entry, Loss } from "./unsynced-changes.ts";
import type { Piece, VersionedFile } from "./versioned-file.ts";

/** The evidence lists at most this many files, and as many calls. */
const MAX_LISTED = 20;

type Paths = ReadonlyMap<VersionedFile, string>;

export interface LossEvidence extends LostData {
  readonly lostWrites: number;
  readonly keptWrites: number;
  readonly oldestLostMs?: number;
}

/** @param paths of the files that remain. The writes of the others are lost with their names. */
export function lossEvidence({ entries, files }: Loss, paths: Paths, nowUs: number): LossEvidence {
  const losses = [...files].map(([file, loss]) => ({ file, path: paths.get(file), ...loss }));
  const lost = losses.flatMap((it) => (it.path === undefined ? [...it.lost, ...it.kept] : it.lost));
  const lostChanges = new Set([...entries, ...lost].map(({ change }) => change));
  const remaining = losses.filter(({ path }) => path !== undefined);
  const kept = new Set(remaining.flatMap((it) => it.kept).map(({ change }) => change));
  const oldestUs = [...lostChanges].reduce((least, it) => Math.min(least, it.atUs), nowUs);
  const changed = remaining
    .filter((it) => it.lost.length > 0 || it.sizeBefore !== it.file.size)
    .map(({ file, lost: pieces, path = "", sizeBefore }) => ({
      file: path,
      lostBytes: pieces.reduce((sum, { bytes }) => sum + bytes, 0),
      bytesBefore: sizeBefore,
      bytesAfter: file.size,
    }));
  const placed = (kind: "kept" | "lost") =>
    remaining
      .flatMap((it) => it[kind].map((piece) => ({ ...piece, file: it.path ?? "" })))
      .sort(inOrder);
  const [earlier, later] = [placed("lost")[0], placed("kept").at(-1)];
  return {
    lostWrites: lostChanges.size,
    keptWrites: [...kept].filter((it) => !lostChanges.has(it)).length,
    ...(lostChanges.size > 0 && { oldestLostMs: Math.ceil((nowUs - oldestUs) / 1_000) }),
    lost: changed.slice(0, MAX_LISTED),
    undone: entries.flatMap((it) => textOf(it, paths) ?? []).slice(0, MAX_LISTED),
    ...(earlier &&
      later &&
      inOrder(earlier, later) < 0 && {
        reordered: {
          kept: { file: later.file, offset: later.offset },
          lost: { file: earlier.file, offset: earlier.offset },
        },
      }),
  };
}

function inOrder(a: Piece, b: Piece): number {
  return a.change.number - b.change.number || a.offset - b.offset;
}

function textOf(entry: Entry, paths: Paths): string | null {
  switch (entry.kind) {
    case "created":
      return `the creation of ${entry.path}`;
    case "removed":
      return `the removal of ${entry.removed.path}`;
    case "renamed":
      return `the rename of ${entry.oldPath} to ${entry.path}`;
    case "exchanged":
      return `the exchange of ${entry.oldPath} and ${entry.path}`;
    case "resized":
    case "zeroed": {
      const path = paths.get(entry.file);
      const what = entry.kind === "resized" ? "the new size of" : "a hole in";
      return path === undefined ? null : `${what} ${path}`;
    }
    default:
      return assertNever(entry);
  }
}
