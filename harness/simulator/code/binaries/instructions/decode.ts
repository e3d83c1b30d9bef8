import type { Elf, Processor } from "../elf.ts";
import type { Range } from "../lookup.ts";
import { decodeArm64 } from "./arm64.ts";
import type { Decoder, Instruction } from "./instruction.ts";
import { decodeX64 } from "./x64.ts";

const DECODERS: Readonly<Record<Processor, Decoder>> = { x64: decodeX64, arm64: decodeArm64 };

export interface Decoded {
  readonly instructions: readonly Instruction[];
  /** Whether valid instructions fill the range exactly. */
  readonly isComplete: boolean;
}

export function decode(elf: Elf, { start, end }: Range): Decoded {
  const instructions: Instruction[] = [];
  if (!elf.segmentAt(start)?.isCode) return { instructions, isComplete: false };
  const code = elf.bytesAt(start).subarray(0, end - start);
  const isValid = DECODERS[elf.processor](code, start, instructions);
  return { instructions, isComplete: isValid && code.length === end - start };
}
