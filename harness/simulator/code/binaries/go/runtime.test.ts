import { expect, test } from "vitest";
import type { Instruction } from "../instructions/instruction.ts";
import { decodeX64 } from "../instructions/x64.ts";
import { insideVectorCopies } from "./runtime.ts";

test("a vector copy lasts until the loaded register is stored", () => {
  // MOVUPS (AX), X0; MOVUPS X15, (CX); MOVUPS X0, (BX); RET
  const code = Buffer.from(["0f1000", "440f1139", "0f1103", "c3"].join(""), "hex");
  const instructions: Instruction[] = [];
  decodeX64(code, 100, instructions);
  expect([...insideVectorCopies(code, instructions)]).toEqual([103, 107]);
});
