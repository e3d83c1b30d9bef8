import { closeSync, openSync, readFileSync, readSync, writeSync } from "node:fs";

/**
 * The vDSO of a process: kernel code mapped into its memory that reads the time without a system call. The mapping is
 * copy-on-write, so a write affects only that process.
 */
export class Vdso {
  readonly #fd: number;
  readonly #base: number;
  readonly #size: number;

  /** @throws if the process does not exist, has no vDSO, or its memory is not writable by this process. */
  static open(pid: number): Vdso {
    const [, from = "", to = ""] =
      /^([\da-f]+)-([\da-f]+) .*\[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, "utf8")) ?? [];
    if (from === "") throw new Error(`process ${pid} has no vDSO`);
    const base = Number.parseInt(from, 16);
    return new Vdso(openSync(`/proc/${pid}/mem`, "r+"), base, Number.parseInt(to, 16) - base);
  }

  private constructor(fd: number, base: number, size: number) {
    this.#fd = fd;
    this.#base = base;
    this.#size = size;
  }

  read(at = 0, length = this.#size): Buffer {
    const bytes = Buffer.alloc(length);
    readSync(this.#fd, bytes, 0, length, this.#base + at);
    return bytes;
  }

  write(at: number, bytes: Buffer): void {
    writeSync(this.#fd, bytes, 0, bytes.length, this.#base + at);
  }

  close(): void {
    closeSync(this.#fd);
  }
}

/** Offsets of the functions in the image of a vDSO, by name, without `__vdso_`. */
export function functionsIn(image: Buffer): ReadonlyMap<string, number> {
  const symbols = sectionOf(image, DYNAMIC_SYMBOLS);
  const names = sectionOf(image, STRING_TABLE);
  const found = new Map<string, number>();
  for (let at = symbols.from; at < symbols.to; at += SYMBOL_BYTES) {
    const start = names.from + image.readUInt32LE(at);
    const name = image.toString("latin1", start, image.indexOf(0, start));
    found.set(name.replace("__vdso_", ""), Number(image.readBigUInt64LE(at + 8)));
  }
  return found;
}

const DYNAMIC_SYMBOLS = 11;
const STRING_TABLE = 3;
const SYMBOL_BYTES = 24;

/** The first section of this type. The symbol string table precedes the section name string table. */
function sectionOf(image: Buffer, type: number): { readonly from: number; readonly to: number } {
  const table = Number(image.readBigUInt64LE(0x28));
  const size = image.readUInt16LE(0x3a);
  const count = image.readUInt16LE(0x3c);
  for (let at = table; at < table + count * size; at += size) {
    if (image.readUInt32LE(at + 4) !== type) continue;
    const from = Number(image.readBigUInt64LE(at + 24));
    return { from, to: from + Number(image.readBigUInt64LE(at + 32)) };
  }
  throw new Error("the process's vDSO is not an ELF image with symbols");
}
