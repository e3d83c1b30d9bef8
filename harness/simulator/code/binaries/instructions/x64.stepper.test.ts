import { execSync } from "node:child_process";
import { expect, test } from "vitest";
import type { Instruction } from "./instruction.ts";
import { decodeX64 } from "./x64.ts";

test.runIf(process.arch === "x64")("lengths agree with objdump on glibc's vector math", () => {
  const text = execSync("objdump -d --insn-width=15 $(gcc -print-file-name=libmvec.so.1)", {
    encoding: "latin1",
    maxBuffer: 2 ** 26,
  });
  const encodings = [...text.matchAll(/^ *\w+:\t([\w ]+)\t/gm)].map((it) =>
    String(it[1]).replaceAll(" ", ""),
  );
  const isOneInstruction = (hex: string): boolean => {
    const found: Instruction[] = [];
    return decodeX64(Buffer.from(hex, "hex"), 0, found) && found.length === 1;
  };
  expect(encodings.length).toBeGreaterThan(1_000);
  expect(encodings.filter((it) => !isOneInstruction(it))).toEqual([]);
});
