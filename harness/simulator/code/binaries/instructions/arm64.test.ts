import { expect, test } from "vitest";
import { decodeArm64 } from "./arm64.ts";
import type { Instruction } from "./instruction.ts";

function decoded(...words: number[]): Instruction[] {
  const instructions: Instruction[] = [];
  decodeArm64(Buffer.from(Uint32Array.from(words).buffer), 0x1000, instructions);
  return instructions;
}

test("no breakpoint may separate an exclusive load from its store", () => {
  // LDAXR, ADD, STLXR, CBNZ
  expect(decoded(0x885ffc20, 0x0b100011, 0x880ffc31, 0x35ffffaf)).toMatchObject([
    { effect: "atomic" },
    { effect: "fragile" },
    { effect: "fragile" },
    { effect: "branch", target: 0x1000 },
  ]);
});

test("a constant in the code is no instruction", () => {
  // LDR of the word after the RET
  expect(decoded(0x18000040, 0xd65f03c0, 0x88dffc00)[2]?.effect).toBe("fragile");
});

test("an entry of the PLT jumps through the GOT", () => {
  // ADRP, LDR, ADD, BR
  expect(decoded(0x90000110, 0xf9400611, 0x91002210, 0xd61f0220)[3]).toMatchObject({
    effect: "jump",
    target: 0x21008,
  });
});
