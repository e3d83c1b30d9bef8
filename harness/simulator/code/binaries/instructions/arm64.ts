// Finds the effect of arm64 instructions. See "A64 instruction set encoding" in the Arm Architecture Reference Manual.
import type { Effect, Instruction } from "./instruction.ts";

type Encoding = readonly [mask: number, value: number, effect: Effect, offsetBits?: number];

const ENCODINGS: readonly Encoding[] = [
  [0xfc000000, 0x94000000, "call", 26], // BL
  [0xfc000000, 0x14000000, "jump", 26], // B
  [0xff000000, 0x54000000, "branch", 19], // B.cond
  [0x7e000000, 0x34000000, "branch", 19], // CBZ, CBNZ
  [0x7e000000, 0x36000000, "branch", 14], // TBZ, TBNZ
  [0xfeff0000, 0xd63f0000, "call"], // BLR
  [0xfe000000, 0xd6000000, "leave"], // BR, RET
  [0xffffffff, 0xd503201f, "nop"],
  [0xff000000, 0xd4000000, "fragile"], // SVC, BRK
  [0xffff0000, 0x00000000, "fragile"], // UDF
  [0xfff00000, 0xd5300000, "fragile"], // MRS
  [0x3f000000, 0x08000000, "atomic"], // LDXR, STXR, LDAR, STLR, CAS
  [0x3f200c00, 0x38200000, "atomic"], // LDADD and the like, SWP, LDAPR
  [0xfffff0ff, 0xd50330bf, "atomic"], // DMB
  [0x0a0003e0, 0x080003e0, "other"], // Loads and stores at SP
  [0x0a000000, 0x08000000, "access"],
];
const OTHER: Encoding = [0, 0, "other"];
/** Arm guarantees progress only if an exclusive store is this close to its load. */
const MAX_EXCLUSIVE_BYTES = 128;

export function decodeArm64(code: Buffer, address: number, into: Instruction[]): boolean {
  if (address % 4 !== 0 || code.length % 4 !== 0) return false;
  const literals = new Set<number>();
  let exclusiveUntil = 0;
  for (let at = 0; at < code.length; at += 4) {
    const word = code.readInt32LE(at);
    const start = address + at;
    const [, , effect, bits] = ENCODINGS.find((it) => matches(word, it[0], it[1])) ?? OTHER;
    const slot = matches(word, 0xffdffc1f, 0xd61f0000) ? slotBefore(code, at, address) : 0;
    const target = bits ? start + offsetIn(word, bits) : slot;
    // A trap between an exclusive load and its store makes the store fail.
    if (at < exclusiveUntil || literals.has(at)) into.push({ start, effect: "fragile", target: 0 });
    else into.push({ start, effect: slot && effect === "leave" ? "jump" : effect, target });
    if (isExclusive(word)) exclusiveUntil = word & 0x400000 ? at + MAX_EXCLUSIVE_BYTES : 0;
    for (let byte = 0; byte < literalBytes(word); byte += 4)
      literals.add(at + offsetIn(word, 19) + byte);
  }
  return true;
}

function matches(word: number, mask: number, value: number): boolean {
  return (word & mask) === (value | 0);
}

function offsetIn(word: number, bits: number): number {
  const field = bits === 26 ? word : word >> 5;
  return 4 * ((field << (32 - bits)) >> (32 - bits));
}

function isExclusive(word: number): boolean {
  return matches(word, 0x3fa00000, 0x08000000) || matches(word, 0xbfa00000, 0x88200000);
}

/** The size of the constant that an instruction loads from the code, or 0. */
function literalBytes(word: number): number {
  return matches(word, 0x3b000000, 0x18000000) ? 4 << (word >>> 30) : 0;
}

/** The GOT entry that an ADRP and an LDR have loaded for the BR or BLR at an offset, or 0. */
function slotBefore(code: Buffer, at: number, address: number): number {
  const register = (code.readInt32LE(at) >> 5) & 31;
  for (let from = at - 8; from >= Math.max(0, at - 16); from -= 4) {
    const page = code.readInt32LE(from);
    const load = code.readInt32LE(from + 4);
    if (!matches(page, 0x9f000000, 0x90000000) || !matches(load, 0xffc0001f, 0xf9400000 + register))
      continue;
    const pages = Math.floor((address + from) / 4096) + offsetIn(page, 19) + ((page >> 29) & 3);
    return 4096 * pages + 8 * ((load >> 10) & 4095);
  }
  return 0;
}
