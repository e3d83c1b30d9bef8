import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { onTestFinished } from "vitest";
import { compiledEntry, packageRoot } from "../../node/compiled-entry.ts";

export function temporaryOut(): string {
  const out = mkdtempSync(join(tmpdir(), "faultline-ledger-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  return out;
}

/** A run in which the fault hits the first attempt of every write, and no retry. */
export function ledgerRun(fault: string, deduplicates: boolean): string {
  const faults = `${fault}:match=first:percent=100:connection=reset:duration=1.5s`;
  return `run ledger --set deduplicates=${deduplicates} --faults ${faults} --key-count 1 --rate 50 --time-limit 4`;
}

/** Runs a command in the fixture's folder. On `local`, the clients then run in the node's process. */
export function inLedgerFolder(command: string, out = temporaryOut()) {
  const args = [compiledEntry("harness/cli/main.js"), ...command.split(" "), "--out", out];
  const cwd = join(packageRoot(), "harness/api/fixtures/ledger");
  return execa(process.execPath, args, { cwd, reject: false, all: true });
}
