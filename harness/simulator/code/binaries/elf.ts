import { fstatSync, readSync } from "node:fs";
import { createRequire } from "node:module";
import { inflateSync } from "node:zlib";
import { textAt, wordAt } from "./cursor.ts";
import { memoize, type Range } from "./lookup.ts";

export type Processor = "x64" | "arm64";

export interface Segment extends Range {
  readonly offset: number;
  readonly isCode: boolean;
  readonly isWritable: boolean;
}

export interface ElfFunction extends Range {
  /** An offset in `.strtab`. */
  readonly nameAt: number;
}

/** A word that the loader sets to the address of a dynamic symbol, or to `addend` if `symbol` is 0. */
export interface Relocation {
  readonly address: number;
  readonly symbol: number;
  readonly addend: number;
}

const PROCESSORS: Readonly<Record<number, Processor>> = { 62: "x64", 183: "arm64" };
const PT_LOAD = 1;
const SHT_NOBITS = 8;
const SHF_COMPRESSED = 0x800;
const ELFCOMPRESS_ZSTD = 2;
const STT_FUNC = 2;
/** Of a symbol, a relocation and a compression header. */
const ENTRY_BYTES = 24;
const MAX_SECTION_BYTES = 2 ** 31 - 1;
const EMPTY = Buffer.alloc(0);

/** A 64-bit ELF file. The constructor reads only the headers. */
export class Elf {
  readonly processor: Processor;
  readonly segments: readonly Segment[];
  readonly #descriptor: number;
  readonly #size: number;
  readonly #sections = new Map<string, Buffer>();

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
    this.#size = fstatSync(descriptor).size;
    const header = this.#read(0, Math.min(64, this.#size));
    const processor =
      header.toString("latin1", 0, 6) === "\x7fELF\x02\x01" && PROCESSORS[header.readUInt16LE(18)];
    if (!processor) throw new Error("it is not an ELF file for x86-64 or arm64");
    if (this.#size >= 2 ** 32) throw new Error("it is larger than 4 GB");
    this.processor = processor;
    this.segments = this.#headers(wordAt(header, 32), header.readUInt16LE(56), 56)
      .filter((it) => it.readUInt32LE() === PT_LOAD)
      .map((it) => ({
        start: wordAt(it, 16),
        end: wordAt(it, 16) + wordAt(it, 32),
        offset: wordAt(it, 8),
        isCode: (it.readUInt32LE(4) & 1) !== 0,
        isWritable: (it.readUInt32LE(4) & 2) !== 0,
      }));
    const sections = this.#headers(wordAt(header, 40), header.readUInt16LE(60), 64);
    const names = this.#contentOf(sections[header.readUInt16LE(62)]);
    for (const it of sections.filter((it) => it.readUInt32LE(4) !== SHT_NOBITS))
      this.#sections.set(textAt(names, it.readUInt32LE()).replace(".zdebug", ".debug"), it);
  }

  has(section: string): boolean {
    return this.#sections.has(section);
  }

  /** Decompressed, and empty if the file has no such section. */
  readonly section = memoize((name: string): Buffer => this.#contentOf(this.#sections.get(name)));

  readonly bytesOf = memoize((it: Segment): Buffer => this.#read(it.offset, it.end - it.start));

  segmentAt(address: number): Segment | undefined {
    return this.segments.find((it) => it.start <= address && address < it.end);
  }

  /** The bytes from an address to the end of its segment. Empty if the file has none there. */
  bytesAt(address: number): Buffer {
    const segment = this.segmentAt(address);
    return segment ? this.bytesOf(segment).subarray(address - segment.start) : EMPTY;
  }

  offsetOf(address: number): number {
    const segment = this.segmentAt(address);
    if (!segment) throw new RangeError("an address is outside the file");
    return address - segment.start + segment.offset;
  }

  /** Sorted, and without aliases or overlaps. */
  functions(): ElfFunction[] {
    const symbols = this.section(".symtab");
    const all: ElfFunction[] = [];
    for (let at = 0; at < symbols.length; at += ENTRY_BYTES) {
      const start = wordAt(symbols, at + 8);
      const end = start + wordAt(symbols, at + 16);
      if ((symbols.readUInt8(at + 4) & 15) === STT_FUNC && start > 0 && end > start)
        all.push({ start, end, nameAt: symbols.readUInt32LE(at) });
    }
    all.sort((a, b) => a.start - b.start);
    return all.filter((it, index) => it.end <= (all[index + 1]?.start ?? Infinity));
  }

  *relocations(): Generator<Relocation> {
    for (const data of [".rela", ".rela.dyn", ".rela.plt"].map(this.section))
      for (let at = 0; at < data.length; at += ENTRY_BYTES)
        yield {
          address: wordAt(data, at),
          symbol: data.readUInt32LE(at + 12),
          addend: wordAt(data, at + 16),
        };
  }

  dynamicSymbolName(index: number): string {
    return textAt(
      this.section(".dynstr"),
      this.section(".dynsym").readUInt32LE(index * ENTRY_BYTES),
    );
  }

  #headers(offset: number, count: number, bytes: number): Buffer[] {
    const data = this.#read(offset, count * bytes);
    return Array.from({ length: count }, (_, index) => data.subarray(index * bytes));
  }

  #contentOf(header: Buffer | undefined): Buffer {
    if (!header) return EMPTY;
    const stored = this.#read(wordAt(header, 24), wordAt(header, 32));
    if (stored.toString("latin1", 0, 8) === "ZLIB\0\0\0\0")
      return decompress(stored.subarray(12), stored.readUInt32BE(8), false);
    if (!(header.readUInt32LE(8) & SHF_COMPRESSED)) return stored;
    return decompress(
      stored.subarray(ENTRY_BYTES),
      wordAt(stored, 8),
      stored.readUInt32LE() === ELFCOMPRESS_ZSTD,
    );
  }

  #read(offset: number, size: number): Buffer {
    if (offset + size > this.#size) throw new RangeError("read past the end");
    const data = Buffer.allocUnsafe(size);
    if (size > 0 && readSync(this.#descriptor, data, 0, size, offset) < size)
      throw new RangeError("short read");
    return data;
  }
}

function decompress(stored: Buffer, size: number, isZstd: boolean): Buffer {
  if (size > MAX_SECTION_BYTES) throw new RangeError("a section is too large");
  if (!isZstd) return inflateSync(stored, { maxOutputLength: size + 1, chunkSize: size + 64 });
  // Node.js 20 has no Zstandard.
  const require = createRequire(import.meta.url);
  const data: Uint8Array = require("fzstd").decompress(stored);
  return Buffer.from(data.buffer, data.byteOffset, data.length);
}
