import { mkdtempSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { compiledEntry } from "../../node/compiled-entry.ts";

export const MAIN = compiledEntry("harness/cli/main.js");

/** Runs the compiled command line in an empty folder. */
export async function faultline(...args: readonly string[]) {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), "faultline-cli-")));
  return faultlineIn(cwd, ...args);
}

export async function faultlineIn(cwd: string, ...args: readonly string[]) {
  const options = { cwd, reject: false, stdin: "ignore" } as const;
  const { exitCode, stdout, stderr } = await execa(process.execPath, [MAIN, ...args], options);
  return { exitCode, stdout, stderr, cwd };
}
