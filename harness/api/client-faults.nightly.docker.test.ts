import { expect, test } from "vitest";
import { inLedgerFolder, ledgerRun } from "./testing/run-ledger.ts";

test.each([
  ["lost-response", false, 1],
  ["late-request", false, 1],
  ["late-request", true, 0],
])("%s in containers, with deduplicates=%s, exits with %i", async (fault, deduplicates, code) => {
  const { all, exitCode } = await inLedgerFolder(`${ledgerRun(fault, deduplicates)} --on docker`);
  expect(exitCode, all).toBe(code);
});
