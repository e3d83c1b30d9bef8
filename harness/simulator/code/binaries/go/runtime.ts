// What Faultline knows about the behavior of Go's runtime.
import type { GoParking } from "../../table.ts";
import type { Elf } from "../elf.ts";
import { decode } from "../instructions/decode.ts";
import type { Instruction } from "../instructions/instruction.ts";
import type { GoFunction, Pclntab } from "./pclntab.ts";

/** The minor versions on which goroutine stalls were tested. Other versions stall the thread. */
const TESTED_VERSIONS: readonly number[] = [18, 19, 20, 21, 22, 23, 24, 25, 26, 27];
const MOVUPS = { load: 0x10, store: 0x11 };
const SAFE_POINT = -1;
const NEVER_PREEMPTED = /^(runtime\.|runtime\/internal\/|internal\/runtime\/|reflect\.)/;
const CHANNEL_OPERATIONS: ReadonlyMap<string, string> = new Map([
  ["runtime.chansend1", "a channel send"],
  ["runtime.selectnbsend", "a channel send"],
  ["runtime.chanrecv1", "a channel receive"],
  ["runtime.chanrecv2", "a channel receive"],
  ["runtime.selectnbrecv", "a channel receive"],
  ["runtime.closechan", "a channel close"],
  ["runtime.selectgo", "a select"],
  ["runtime.newproc", "a go statement"],
]);

/** The folder of the standard library's source, with its last slash. Empty after `-trimpath`. */
export function standardRootOf(table: Pclntab): string {
  const main = table.named("runtime.main");
  if (!main) throw new Error("it does not contain Go's runtime");
  return table.fileOf(main).replace(/runtime\/proc\.go$/, "");
}

/**
 * The part of `isAsyncSafePoint` in runtime/preempt.go that depends only on the address. A point from which the
 * runtime would restart a sequence counts as unsafe.
 * @param innermost the name of the innermost inlined function.
 */
export function isSafePoint(
  table: Pclntab,
  it: GoFunction,
  unsafePoint: number,
  innermost: string,
): boolean {
  return (
    unsafePoint === SAFE_POINT &&
    table.has(it, "localPointers") &&
    !table.isAssembly(it) &&
    !NEVER_PREEMPTED.test(innermost)
  );
}

/**
 * The addresses between a load of a vector register and its store, on x86-64. Go copies pointers that way, and the
 * collector sees only the general registers of a stalled goroutine.
 * @param code starts with the first instruction.
 */
export function insideVectorCopies(
  code: Buffer,
  instructions: readonly Instruction[],
): Set<number> {
  const addresses = new Set<number>();
  const first = instructions[0]?.start ?? 0;
  let loaded = 0;
  for (const { start, effect } of instructions) {
    if (loaded !== 0) addresses.add(start);
    if (effect === "call" || effect === "leave") loaded = 0;
    const prefix = code[start - first] as number;
    const rex = prefix >> 4 === 4 ? prefix : 0;
    const at = start - first + Math.sign(rex);
    const modrm = code[at + 2] as number;
    if (code[at] !== 0x0f || modrm >= 0xc0) continue;
    const register = 1 << (((modrm >> 3) & 7) | ((rex & 4) << 1));
    if (code[at + 1] === MOVUPS.load) loaded |= register;
    if (code[at + 1] === MOVUPS.store) loaded &= ~register;
  }
  return addresses;
}

/** Names the lock, atomic or channel operation that a function performs, or returns "". */
export function goOperationOf(name: string): string {
  const atomic = /^sync\/atomic\.(?:.*\.)?(Load|Store|Add|And|Or|Swap|CompareAndSwap)\w*$/.exec(
    name,
  );
  if (atomic) return `an atomic ${atomic[1]}`;
  const [, type, method] = /^(?:internal\/)?sync\.\(\*(\w+).*\)\.(\w+)$/.exec(name) ?? [];
  if (!type || !method || type === "Pool") return CHANNEL_OPERATIONS.get(name) ?? "";
  return type.endsWith("Mutex") ? method : `${type}.${method}`;
}

export function parkingOf(elf: Elf, table: Pclntab, version: string): GoParking | null {
  const minor = Number(/^go1\.(\d+)(?![\da-z])/.exec(version)?.[1]);
  if (elf.processor !== "x64" || !TESTED_VERSIONS.includes(minor)) return null;
  const enter = table.named("runtime.entersyscallblock");
  const exit = table.named("runtime.exitsyscall");
  const preempt = table.named("runtime.asyncPreempt");
  if (!enter || !exit || !preempt) return null;
  const [frame] = table.table(preempt, "stack").sort((a, b) => b.value - a.value);
  const locksOffset = firstIncrementedField(elf, enter);
  if (!frame || locksOffset === null || locksOffset !== firstIncrementedField(elf, exit))
    return null;
  if (!decode(elf, preempt).instructions.some((it) => it.start === frame.start)) return null;
  return {
    enter: elf.offsetOf(enter.start),
    exit: elf.offsetOf(exit.start),
    inPreempt: elf.offsetOf(frame.start),
    frameBytes: frame.value,
    locksOffset,
  };
}

/** Both functions start with `gp.m.locks++`, which is `INCL offset(register)`, or a `MOVL` from there and an addition. */
function firstIncrementedField(elf: Elf, it: GoFunction): number | null {
  for (const { start } of decode(elf, it).instructions.slice(0, 16)) {
    const code = elf.bytesAt(start);
    const modrm = code.readUInt8(1);
    const isIncrement = code[0] === 0xff && (modrm & 0x38) === 0;
    if ((isIncrement || code[0] === 0x8b) && modrm >> 6 === 2 && (modrm & 7) !== 4)
      return code.readInt32LE(2);
  }
  return null;
}
