import {
  closeSync,
  fstatSync,
  openSync,
  statfsSync,
  statSync,
  unlinkSync,
  writeSync,
} from "node:fs";
import path from "node:path";
import { SerialQueue } from "../../../../cluster/common/serial-queue.ts";
import { errorCodeOf } from "../../../../core/errors.ts";
import { run } from "./commands.ts";
import type { Space } from "./protocol.ts";

/** How often to refill a full disk, because the node can free its own blocks. */
const REFILL_MS = 50;
const BLOCK_BYTES = 1024;
const NAME = ".faultline-ballast";

/**
 * An unlinked file that fills a disk and keeps taking any space that becomes free. The node cannot see it, and it
 * disappears when the disk helper exits.
 */
export class Ballast {
  readonly #folder: string;
  #fd: number | null = null;
  #timer: NodeJS.Timeout | null = null;
  #refusal: string | null = null;
  readonly #queue = new SerialQueue();

  constructor(folder: string) {
    this.#folder = folder;
  }

  get inPlace(): boolean {
    return this.#fd !== null;
  }

  /** @throws Error if the disk is not mounted. */
  async fill(): Promise<void> {
    if (!isMounted(this.#folder)) throw new Error(`no disk is mounted at ${this.#folder}`);
    if (this.#fd === null) {
      const file = path.join(this.#folder, NAME);
      this.#fd = openSync(file, "w", 0o600);
      unlinkSync(file);
    }
    await this.#takeWhatIsFree();
    this.#timer ??= setInterval(() => {
      if (availableBytes(this.#folder) > 0) void this.#takeWhatIsFree();
    }, REFILL_MS);
  }

  /** Releases all the space. Idempotent. */
  async free(): Promise<void> {
    if (this.#timer) clearInterval(this.#timer);
    this.#timer = null;
    await this.#queue.take(async () => {
      if (this.#fd !== null) closeSync(this.#fd);
      this.#fd = null;
      this.#refusal = null;
    });
  }

  space(): Space {
    const { blocks, bsize } = statfsSync(this.#folder);
    return {
      sizeBytes: blocks * bsize,
      availableBytes: availableBytes(this.#folder),
      ballastBytes: this.#fd === null ? 0 : allocatedBytes(this.#fd),
      refusal: this.#refusal,
    };
  }

  /** Serialized, because two concurrent calls would see the same free space. */
  #takeWhatIsFree(): Promise<void> {
    return this.#queue.take(async () => {
      if (this.#fd === null) return;
      await allocate(this.#fd, availableBytes(this.#folder));
      this.#refusal = writeUntilRefused(this.#fd);
    });
  }
}

/** Allocates space without writing. Halves the size on failure, because the file system needs some for metadata. */
async function allocate(fd: number, bytes: number): Promise<void> {
  const file = `/proc/${process.pid}/fd/${fd}`;
  const offset = String(fstatSync(fd).size);
  for (let length = bytes; length > 64 * BLOCK_BYTES; length = Math.floor(length / 2)) {
    const taken = await run("fallocate", "-o", offset, "-l", String(length), file).then(
      () => true,
      () => false,
    );
    if (taken) return;
  }
}

/** Appends blocks until a write fails, and returns the error code. */
function writeUntilRefused(fd: number): string {
  const block = Buffer.alloc(BLOCK_BYTES);
  for (;;) {
    try {
      writeSync(fd, block, 0, BLOCK_BYTES, fstatSync(fd).size);
    } catch (thrown) {
      return errorCodeOf(thrown) ?? String(thrown);
    }
  }
}

function availableBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}

function allocatedBytes(fd: number): number {
  return fstatSync(fd).blocks * 512;
}

/** Whether the folder is a mount point. If it is not, operations on it would affect the Docker host's disk. */
export function isMounted(folder: string): boolean {
  return statSync(folder).dev !== statSync(path.dirname(folder)).dev;
}
