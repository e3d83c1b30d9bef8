import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const PREFIX = "faultline-tests-";
/** Tests create sockets, whose paths are limited to 104 bytes on macOS. Its own temporary folder takes half of that. */
const MAX_OUTER_CHARS = 30;

/** Gives the tests and their child processes a private temporary folder, and deletes it afterwards. */
export function setup(): (() => void) | undefined {
  const outer = tmpdir();
  // Every vitest project calls this setup, but only the first call creates a folder.
  if (basename(outer).startsWith(PREFIX)) return undefined;
  const folder = mkdtempSync(
    join(outer.length > MAX_OUTER_CHARS ? realpathSync("/tmp") : outer, PREFIX),
  );
  process.env.TMPDIR = folder;
  return () => {
    process.env.TMPDIR = outer;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
}
