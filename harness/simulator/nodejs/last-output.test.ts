import { expect, test } from "vitest";
import { LastOutput } from "./last-output.ts";

function described(first, repeated) {
  const output = new LastOutput(() => {});
  for (const line of ["started", ...first, ...Array(1_000).fill(repeated)]) output.add(`${line}\n`);
  return output.describe().split("\n");
}

test("the output starts at the first line of a long crash report", () => {
  const crash = ["db: a.c:1: f: Assertion `n' failed.", "SIGABRT: abort"];
  expect(described(crash, "goroutine 9 [idle]:").slice(1, 3)).toEqual(crash.map((it) => `> ${it}`));
});

test("a panic that the program survived is left out", () => {
  const panic = ["thread 'a' panicked at src/a.rs:1:1:"];
  expect(described(panic, '{"level":"info","msg":"served"}')[0]).toBe("Its last output:");
});
