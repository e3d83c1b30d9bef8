import { closeSync, openSync, readSync, statSync } from "node:fs";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import type { NodeId } from "../../core/ids.ts";

const PRINT_POLL_MS = 100;
/** Maximum bytes read per poll. If a node writes more, only the end is read. */
const MAX_READ_BYTES = 256 * 1024;
/** Longer lines are delivered in pieces. */
const MAX_LINE_CHARS = 10_000;

/** Reads the lines that are appended to a file, which need not exist yet. Blank lines are dropped. */
export class FollowedFile {
  readonly #file: string;
  readonly #onLine: (line: string) => void;
  readonly #decoder = new StringDecoder("utf8");
  /** The incomplete line after the last newline. */
  #rest = "";
  #readBytes = 0;
  #skippedBytes = 0;

  constructor(file: string, onLine: (line: string) => void) {
    this.#file = file;
    this.#onLine = onLine;
  }

  get hasContent(): boolean {
    return this.#readBytes > 0;
  }

  /** The number of bytes that were appended too fast to be read. */
  get skippedBytes(): number {
    return this.#skippedBytes;
  }

  /** Delivers the new complete lines. */
  poll(maxBytes = MAX_READ_BYTES): void {
    const bytes = this.#newBytes(maxBytes);
    if (bytes === null) return;
    const lines = `${this.#rest}${this.#decoder.write(bytes)}`.split(/\r?\n/);
    this.#rest = lines.pop() ?? "";
    if (this.#rest.length > MAX_LINE_CHARS) {
      lines.push(this.#rest);
      this.#rest = "";
    }
    for (const line of lines) if (line.trim() !== "") this.#onLine(line);
  }

  /** Also delivers a last line that has no line break. */
  finish(maxBytes = MAX_READ_BYTES): void {
    this.poll(maxBytes);
    if (this.#rest.trim() !== "") this.#onLine(this.#rest);
    this.#rest = "";
  }

  #newBytes(maxBytes: number): Buffer | null {
    try {
      const size = statSync(this.#file, { throwIfNoEntry: false })?.size ?? this.#readBytes;
      if (size === this.#readBytes) return null;
      // The file can shrink: a log that grows too large has its middle removed.
      const unread = Math.min(this.#readBytes, size);
      const from = Math.max(unread, size - maxBytes);
      const bytes = Buffer.alloc(size - from);
      const fd = openSync(this.#file, "r");
      try {
        const count = readSync(fd, bytes, 0, bytes.length, from);
        this.#skippedBytes += from - unread;
        this.#readBytes = from + count;
        return bytes.subarray(0, count);
      } finally {
        closeSync(fd);
      }
    } catch {
      // A disk fault can make a log in the data folder unreadable for a while.
      return null;
    }
  }
}

/**
 * Prints each line that the nodes write to stderr as it appears, prefixed with the node's name.
 * @param folder contains `<node>/stderr.log` for each node.
 * @returns a function that prints the remaining lines and stops following.
 */
export function followStderr(
  folder: string,
  nodes: readonly NodeId[],
  printStatus: (line: string) => void,
): () => void {
  const files = nodes.map(
    (node) =>
      new FollowedFile(join(folder, node, "stderr.log"), (it) => printStatus(`${node}: ${it}`)),
  );
  const timer = setInterval(() => {
    for (const file of files) file.poll();
  }, PRINT_POLL_MS).unref();
  return () => {
    clearInterval(timer);
    for (const file of files) file.finish();
  };
}
