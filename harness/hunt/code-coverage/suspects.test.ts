import { deflateSync } from "node:zlib";
import { expect, test } from "vitest";
import { functionsOnlyIn } from "./suspects.ts";

const tableOf = () => ({
  kinds: Uint8Array.of(2, 2, 2, 18),
  lines: [1, 2, 3, 4],
  files: [1, 1, 1, 1],
  functions: [2, 3, 4, 5],
  remarks: [0, 0, 0, 0],
  texts: ["", "/src/a.go", "usual", "once", "example.com/log.Cut", "main.restore"],
});

const covered = (...ran) => ({
  build: { ran: deflateSync(Uint8Array.from(ran)).toString("base64") },
});

test("lists what ran in all failed runs and in no passing one, with the program's own code first", () => {
  const failed = [covered(1, 1, 1, 1), covered(1, 0, 1, 1)];
  expect(functionsOnlyIn(failed, covered(1, 0, 0, 0), tableOf)).toEqual([
    "main.restore (a.go:4)",
    "log.Cut (a.go:3)",
  ]);
  expect(functionsOnlyIn(failed, {}, tableOf)).toEqual([]);
});
