import { wordAt } from "../cursor.ts";
import type { Elf, ElfFunction } from "../elf.ts";
import type { Callee } from "../function-sites.ts";
import { decode } from "../instructions/decode.ts";
import { memoize, rangeAt } from "../lookup.ts";
import { describeFunction, type FunctionName } from "./libraries.ts";

const PLT_ENTRY_BYTES = 24;

/** Finds the operation that a call performs: directly, through the PLT or the GOT, or in the callee's tail call. */
export function calleesOf(
  elf: Elf,
  functions: readonly ElfFunction[],
  nameOf: (it: ElfFunction) => FunctionName,
): (target: number) => Callee | null {
  const relocations = new Map(Array.from(elf.relocations(), (it) => [it.address, it]));

  const inSlot = (address: number): ElfFunction | string => {
    const relocation = relocations.get(address);
    if (relocation?.symbol) return elf.dynamicSymbolName(relocation.symbol);
    const stored = elf.bytesAt(address);
    return (
      rangeAt(functions, relocation?.addend ?? (stored.length >= 8 ? wordAt(stored, 0) : 0)) ?? ""
    );
  };
  /** A function of this file, or the symbol of an imported one. */
  const resolve = (start: number): ElfFunction | string => {
    if (!elf.segmentAt(start)?.isCode) return inSlot(start);
    const direct = rangeAt(functions, start);
    if (direct) return direct.start === start ? direct : "";
    const { instructions } = decode(elf, { start, end: start + PLT_ENTRY_BYTES });
    return inSlot(instructions.find((it) => it.effect === "jump")?.target ?? 0);
  };
  const operationAt = memoize((target: number): string => {
    const callee = resolve(target);
    return (typeof callee === "string" ? describeFunction(callee) : nameOf(callee)).operation;
  });

  return memoize((target) => {
    if (operationAt(target)) return { operation: operationAt(target), isAtEnd: false };
    const callee = resolve(target);
    if (typeof callee === "string") return null;
    // An unoptimized `drop(guard)` makes an ordinary call.
    const { isDrop } = nameOf(callee);
    const tailCall = decode(elf, callee).instructions.find(
      (it) =>
        (it.effect === "jump" || (isDrop && it.effect === "call")) &&
        (it.target < callee.start || it.target >= callee.end) &&
        operationAt(it.target),
    );
    return tailCall ? { operation: operationAt(tailCall.target), isAtEnd: true } : null;
  });
}
