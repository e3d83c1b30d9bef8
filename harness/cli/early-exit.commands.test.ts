import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { compiledEntry } from "../node/compiled-entry.ts";

test.each([
  ["await new Promise(() => {});", /promise that can never settle/],
  ["process.exit(0);", /process\.exit\(0\) was called/],
])("a run that ends without a verdict after `%s` is an error", async (code, message) => {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-early-exit-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "faultline.config.ts"), `${code}\nexport default {};`);
  const args = [compiledEntry("harness/cli/main.js"), "run", "shop"];
  const { exitCode, stderr } = await execa(process.execPath, args, { cwd, reject: false });
  expect({ exitCode, stderr }).toEqual({ exitCode: 255, stderr: expect.stringMatching(message) });
});
