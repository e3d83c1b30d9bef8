import {
  constants,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";
import path from "node:path";

/** The suffix of record files. Next to `log.jsonl`, `log.durable` holds its durable length in bytes, in decimal. */
export const RECORDS_SUFFIX = ".jsonl";
const MARK_SUFFIX = ".durable";
/** Marks have a fixed width, so that a new one completely overwrites the old one. */
const MARK_CHARS = 16;

/**
 * Records how much of a file is durable, so that drivers can simulate power loss: after the process is killed, {@link
 * dropUnsynced} discards the rest. The mark itself only has to survive a process crash, so it is not synced.
 */
export class DurableMark {
  readonly #fd: number;

  constructor(folder: string, file: string) {
    const flags = constants.O_WRONLY | constants.O_CREAT;
    this.#fd = openSync(path.join(folder, file + MARK_SUFFIX), flags);
  }

  write(bytes: number): void {
    writeSync(this.#fd, `${String(bytes).padStart(MARK_CHARS, "0")}\n`, 0);
  }
}

/** The unsynced tail that a file lost, starting at `durableBytes`. */
export interface LostTail {
  readonly file: string;
  readonly durableBytes: number;
  readonly lostBytes: number;
}

/** Truncates every marked file to its durable length. Call this only after the node's process has exited. */
export function dropUnsynced(folder: string): readonly LostTail[] {
  return recordFiles(folder).flatMap((file) => {
    const mark = path.join(folder, file + MARK_SUFFIX);
    if (!existsSync(mark)) return [];
    const place = path.join(folder, file + RECORDS_SUFFIX);
    const text = readFileSync(mark, "utf8");
    const durableBytes = Number(text);
    const lostBytes = statSync(place).size - durableBytes;
    // An empty mark means that the file was never synced, so even its directory entry is lost.
    if (text === "") rmSync(place);
    else if (lostBytes > 0) truncateSync(place, durableBytes);
    return lostBytes > 0 ? [{ file, durableBytes, lostBytes }] : [];
  });
}

/** The sorted names of the record files in a folder. */
export function recordFiles(folder: string): readonly string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(RECORDS_SUFFIX))
    .map((name) => name.slice(0, -RECORDS_SUFFIX.length))
    .sort();
}
