// Finds the length and the effect of x86-64 instructions. See the opcode maps in Intel's manual, volume 2, appendix A.
import type { Effect, Instruction } from "./instruction.ts";

// What follows each opcode:
//   .  nothing     1 2 3 4  that many bytes     z  2 or 4 bytes     v  2, 4 or 8 bytes     a  an address
//   m  ModRM       B  ModRM and a byte          Z  ModRM and z      t  ModRM, and an immediate for TEST
//   p  is a prefix     r  is REX     e  escapes to another map      x  is invalid
const ONE_BYTE = [
  "mmmm1zxxmmmm1zxe",
  "mmmm1zxxmmmm1zxx",
  "mmmm1zpxmmmm1zpx",
  "mmmm1zpxmmmm1zpx",
  "rrrrrrrrrrrrrrrr",
  "................",
  "xxemppppzZ1B....",
  "1111111111111111",
  "BZxBmmmmmmmmmmmm",
  "..........x.....",
  "aaaa....1z......",
  "11111111vvvvvvvv",
  "BB2.eeBZ3.2..1x.",
  "mmmmxxx.mmmmmmmm",
  "1111111144x1....",
  "p.pp..tt......mm",
].join("");
const TWO_BYTES = [
  "mmmmx.....x.xmxx",
  "mmmmmmmmmmmmmmmm",
  "xxxxxxxxmmmmmmmm",
  "......x.exexxxxx",
  "mmmmmmmmmmmmmmmm",
  "mmmmmmmmmmmmmmmm",
  "mmmmmmmmmmmmmmmm",
  "BBBBmmm.xxxxmmmm",
  "4444444444444444",
  "mmmmmmmmmmmmmmmm",
  "...mBmxx...mBmmm",
  "mmmmmmmmmmBmmmmm",
  "mmBmBBBm........",
  "mmmmmmmmmmmmmmmm",
  "mmmmmmmmmmmmmmmm",
  "mmmmmmmmmmmmmmmm",
].join("");
const MAX_LENGTH = 15;
/** Opcodes are numbered 256 * map + byte. This is added for the VEX and EVEX encodings. */
const VECTOR = 0x10000;
/** PUSHF, POPF, INT3, INT, INT1, HLT, RDTSCP, SYSCALL, UD2, RDTSC, SYSENTER, CPUID, UD1 and RDRAND. */
const FRAGILE = new Set([
  0x9c, 0x9d, 0xcc, 0xcd, 0xf1, 0xf4, 0x101, 0x105, 0x10b, 0x131, 0x134, 0x1a2, 0x1b9, 0x1c7,
]);

export function decodeX64(code: Buffer, address: number, into: Instruction[]): boolean {
  const reader = new Reader(code, address);
  while (reader.at < code.length) {
    const instruction = reader.next();
    if (instruction === null) return false;
    into.push(instruction);
  }
  return true;
}

class Reader {
  at = 0;
  readonly #code: Buffer;
  readonly #address: number;
  /** The address from which each register was last loaded. Rust calls through a register that holds a GOT entry. */
  readonly #loadedFrom = new Array<number>(16).fill(0);
  #rex = 0;
  #isLocked = false;
  #isRepeated = false;
  #hasShortOperand = false;
  #hasShortAddress = false;
  #modrm = 0;
  #usesStack = false;

  constructor(code: Buffer, address: number) {
    this.#code = code;
    this.#address = address;
  }

  next(): Instruction | null {
    const start = this.at;
    this.#readPrefixes();
    const opcode = this.#readOpcode();
    const form = formOf(opcode);
    this.#modrm = 0xc0;
    if (form === "m" || form === "B" || form === "Z" || form === "t") this.#readModrm();
    const immediate = this.#immediateBytes(form, opcode);
    this.at += immediate;
    const isXop = opcode === 0x8f && (this.#modrm & 0x38) !== 0;
    if (form === "x" || isXop || this.at > this.#code.length || this.at - start > MAX_LENGTH)
      return null;
    const effect = this.#effectOf(opcode);
    let target = 0;
    if (effect === "call" || effect === "jump" || effect === "branch")
      target = opcode === 0xff ? this.#source() : this.#relative(immediate);
    if (opcode === 0x8b || opcode === 0x8d)
      this.#loadedFrom[((this.#modrm >> 3) & 7) | ((this.#rex & 4) << 1)] = this.#source();
    if (opcode === 0x89 && this.#modrm >= 0xc0) this.#loadedFrom[this.#register()] = 0;
    return { start: this.#address + start, effect, target };
  }

  #byte(): number {
    return this.#code[this.at++] ?? 0;
  }

  #readPrefixes(): void {
    this.#rex = 0;
    this.#isLocked = this.#isRepeated = this.#hasShortOperand = this.#hasShortAddress = false;
    for (; ; this.at++) {
      const byte = this.#code[this.at] ?? 0;
      const form = ONE_BYTE[byte];
      if (form !== "p" && form !== "r") return;
      this.#rex = form === "r" ? byte : 0;
      this.#isLocked ||= byte === 0xf0;
      this.#isRepeated ||= byte === 0xf2 || byte === 0xf3;
      this.#hasShortOperand ||= byte === 0x66;
      this.#hasShortAddress ||= byte === 0x67;
    }
  }

  #readOpcode(): number {
    const first = this.#byte();
    if (ONE_BYTE[first] !== "e") return first;
    const second = this.#byte();
    if (first === 0xc5) return VECTOR + 0x100 + this.#byte();
    if (first !== 0x0f) {
      this.at += first === 0xc4 ? 1 : 2;
      return VECTOR + 256 * (second & (first === 0xc4 ? 31 : 7)) + this.#byte();
    }
    if (second === 0x38) return 0x200 + this.#byte();
    return second === 0x3a ? 0x300 + this.#byte() : 0x100 + second;
  }

  #readModrm(): void {
    this.#modrm = this.#byte();
    const mode = this.#modrm >> 6;
    if (mode === 3) return;
    const base = ((this.#modrm & 7) === 4 ? this.#byte() : this.#modrm) & 7;
    this.#usesStack = base === 4 && !(this.#rex & 1);
    if (mode === 1) this.at += 1;
    else if (mode === 2 || base === 5) this.at += 4;
  }

  #immediateBytes(form: string, opcode: number): number {
    const operand = this.#hasShortOperand && !(this.#rex & 8) ? 2 : 4;
    switch (form) {
      case "m":
      case ".":
      case "x":
        return 0;
      case "B":
        return 1;
      case "z":
      case "Z":
        return operand;
      case "v":
        return this.#rex & 8 ? 8 : operand;
      case "a":
        return this.#hasShortAddress ? 4 : 8;
      case "t":
        if (this.#modrm & 0x30) return 0;
        return opcode === 0xf6 ? 1 : operand;
      default:
        return Number(form);
    }
  }

  #effectOf(opcode: number): Effect {
    const hasMemory = this.#modrm < 0xc0;
    const isExchange = hasMemory && opcode >> 1 === 0x43;
    const isFence = opcode === 0x1ae && this.#modrm === 0xf0;
    if (this.#isLocked || isExchange || isFence) return "atomic";
    if (FRAGILE.has(opcode) || (this.#isRepeated && opcode >> 4 === 0xa)) return "fragile";
    if (opcode === 0x90 || opcode === 0x11f) return "nop";
    const isAccess = hasMemory && opcode !== 0x8d && !this.#usesStack;
    return transferOf(opcode, this.#modrm) ?? (isAccess ? "access" : "other");
  }

  /** The fixed address that the ModRM operand comes from, or 0. */
  #source(): number {
    if (this.#modrm >= 0xc0) return this.#loadedFrom[this.#register()] as number;
    return (this.#modrm & 0xc7) === 5 ? this.#relative(4) : 0;
  }

  #register(): number {
    return (this.#modrm & 7) | ((this.#rex & 1) << 3);
  }

  #relative(bytes: number): number {
    return this.#address + this.at + this.#code.readIntLE(this.at - bytes, bytes);
  }
}

function formOf(opcode: number): string {
  if (opcode < 0x100) return ONE_BYTE[opcode] as string;
  if (opcode < 0x200) return TWO_BYTES[opcode & 255] as string;
  const map = (opcode >> 8) & 255;
  if (map !== 1) return "xxmBxmm"[map] ?? "x";
  if ((opcode & 255) === 0x77) return ".";
  return TWO_BYTES[opcode & 255] === "B" ? "B" : "m";
}

function transferOf(opcode: number, modrm: number): Effect | null {
  const extension = opcode === 0xff ? (modrm >> 3) & 7 : 0;
  if (opcode === 0xe8 || extension === 2) return "call";
  if (opcode === 0xe9 || opcode === 0xeb || (opcode === 0xff && modrm === 0x25)) return "jump";
  if (opcode === 0xc2 || opcode === 0xc3 || extension === 4) return "leave";
  return opcode >> 4 === 7 || opcode >> 4 === 0x18 || opcode >> 2 === 0x38 ? "branch" : null;
}
