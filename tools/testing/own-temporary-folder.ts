import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const PREFIX = "faultline-tests-";

/** Gives the tests and their child processes a private temporary folder, and deletes it afterwards. */
export function setup(): (() => void) | undefined {
  const outer = tmpdir();
  // Every vitest project calls this setup, but only the first call creates a folder.
  if (basename(outer).startsWith(PREFIX)) return undefined;
  const folder = mkdtempSync(join(outer, PREFIX));
  process.env.TMPDIR = folder;
  return () => {
    process.env.TMPDIR = outer;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
}
