import { closeSync, fstatSync, fsyncSync, openSync, writeSync } from "node:fs";
import { HarnessError, messageOf } from "../core/errors.ts";
import type { Op } from "../core/history/op.ts";
import { formatFirstOp, formatOp } from "./history-line.ts";

/** The maximum time between appending an operation and writing it. */
const FLUSH_INTERVAL_MS = 50;
const FLUSH_BYTES = 64 * 1024;

/**
 * Appends operations to a history file during the run, so that a kill -9 loses at most the last 100 ms.
 * If a write fails (disk full or gone), the data stays in memory, each flush retries it, and {@link problem} has the error.
 */
export class HistoryWriter {
  readonly path: string;
  /** The current write error, or null. */
  problem: string | null = null;
  readonly #fd: number;
  #lines: string[] = [];
  #bufferedChars = 0;
  #unwritten: Buffer = Buffer.alloc(0);
  #timer: NodeJS.Timeout | null = null;
  #isClosed = false;
  #isEmpty = true;
  readonly #onRemoved: () => void;

  /*   * @param onRemoved called on each flush after the file has been deleted.
   * @throws HarnessError if the file cannot be created.
   */
  constructor(path: string, onRemoved: () => void = () => {}) {
    this.path = path;
    this.#onRemoved = onRemoved;
    try {
      this.#fd = openSync(path, "a");
    } catch (cause) {
      throw new HarnessError(`Cannot write the history to ${path}: ${messageOf(cause)}`, {
        cause,
        hint: "Choose another folder with --out.",
      });
    }
  }

  append(op: Op): void {
    const line = this.#isEmpty ? formatFirstOp(op) : formatOp(op);
    this.#isEmpty = false;
    this.#lines.push(line);
    this.#bufferedChars += line.length;
    if (this.#bufferedChars >= FLUSH_BYTES) this.flush();
    else this.#timer ??= setTimeout(() => this.flush(), FLUSH_INTERVAL_MS);
  }

  /** Passes all appended operations to the operating system. */
  flush(): void {
    if (this.#timer) clearTimeout(this.#timer);
    this.#timer = null;
    if (this.#lines.length > 0) {
      const added = Buffer.from(`${this.#lines.join("\n")}\n`);
      this.#unwritten = Buffer.concat([this.#unwritten, added]);
      this.#lines = [];
      this.#bufferedChars = 0;
    }
    try {
      while (this.#unwritten.length > 0) {
        const written = writeSync(this.#fd, this.#unwritten);
        this.#unwritten = this.#unwritten.subarray(written);
      }
      this.problem = null;
      // Writes to a deleted file succeed, but the data is lost.
      if (fstatSync(this.#fd).nlink === 0) this.#onRemoved();
    } catch (cause) {
      this.problem = `${this.#unwritten.length} bytes of ${this.path} could not be written: ${messageOf(cause)}`;
    }
  }

  /** Flushes, syncs and closes the file. Idempotent. Any remaining error is in {@link problem}. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.flush();
    try {
      fsyncSync(this.#fd);
    } catch (cause) {
      this.problem ??= `${this.path} could not be synced: ${messageOf(cause)}`;
    }
    closeSync(this.#fd);
  }
}
