import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { afterAll, expect, test } from "vitest";

const MAIN = new URL("../../../dist/harness/cli/main.js", import.meta.url).pathname;
const PROGRAM = new URL("../fixtures/lin-kv.mjs", import.meta.url).pathname;
const cwd = mkdtempSync(join(tmpdir(), "faultline-challenge-"));
afterAll(() => rmSync(cwd, { recursive: true }));

/** Runs the first challenge with an echo program. */
function take(...args) {
  const command = [MAIN, "challenge", "1", "--bin", process.execPath, "--", PROGRAM, ...args];
  return execa(process.execPath, command, { cwd, reject: false });
}

test("a correct program passes a challenge, and an incorrect one fails with a reason", async () => {
  const [right, wrong] = await Promise.all([take(), take("--wrong")]);
  expect(right.stdout).toContain("✓ Challenge 1 passed: echo.");
  expect(right.exitCode).toBe(0);
  expect(wrong.stdout).toMatch(/✗ Challenge 1 not passed: .*echo/);
  expect(wrong.exitCode).toBe(1);
});
