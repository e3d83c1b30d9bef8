import { closeSync, constants, lstatSync, openSync, readSync } from "node:fs";
import { StringDecoder } from "node:string_decoder";
import type { SdkLines } from "./sdk-lines.ts";

const MAX_READ_BYTES = 512 * 1024;
const TAIL_BYTES = 4_096;

/** Follows a file of SDK output. Unlike a log, none of it may be skipped, and a new process may rewrite it. */
export class SdkFile {
  readonly path: string;
  readonly lines: SdkLines;
  readonly #decoder = new StringDecoder("utf8");
  #offset = 0;
  /** The bytes before the offset. If they change, the file was rewritten. */
  #tail = Buffer.alloc(0);

  constructor(path: string, lines: SdkLines) {
    this.path = path;
    this.lines = lines;
  }

  /** Reads some of the new bytes, and returns their number. @throws if the file exists and cannot be read. */
  read(): number {
    const stats = lstatSync(this.path, { throwIfNoEntry: false });
    if (!stats?.isFile()) return 0;
    const known = this.#tail.length;
    const from = this.#offset - known;
    const buffer = Buffer.allocUnsafe(Math.min(Math.max(0, stats.size - from), MAX_READ_BYTES));
    const fd = openSync(this.path, constants.O_NOFOLLOW);
    const bytes = buffer.subarray(0, readSync(fd, buffer, 0, buffer.length, from));
    closeSync(fd);
    if (!bytes.subarray(0, known).equals(this.#tail)) {
      this.lines.end();
      [this.#offset, this.#tail] = [0, Buffer.alloc(0)];
      return this.read();
    }
    [this.#offset, this.#tail] = [from + bytes.length, bytes.subarray(-TAIL_BYTES)];
    if (bytes.length > known) this.lines.write(this.#decoder.write(bytes.subarray(known)));
    return bytes.length - known;
  }

  /** Empties the file, so that a flood does not fill the disk. */
  discard(): void {
    const { O_NOFOLLOW, O_NONBLOCK, O_TRUNC, O_WRONLY } = constants;
    closeSync(openSync(this.path, O_WRONLY | O_TRUNC | O_NOFOLLOW | O_NONBLOCK));
  }
}
