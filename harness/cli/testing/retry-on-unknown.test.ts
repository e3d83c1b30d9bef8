import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { retryOnUnknown } from "./retry-on-unknown.ts";

const GAP = {
  valid: "unknown",
  problems: [],
  gaps: [{ subject: "fault kill", reason: "Never started." }],
};
const STUCK = { ...GAP, doubts: [{ name: "availability/stuck", reason: "n2 is stuck." }] };

function writeVerdict(results, verdict) {
  const folder = mkdtempSync(join(results, "system", "run-"));
  writeFileSync(join(folder, "verdict.json"), JSON.stringify(verdict));
}

test.each([
  ["VALID is not retried", [0, 0], [GAP], 1],
  ["INVALID is not retried", [1, 0], [GAP], 1],
  ["a harness error is not retried", [255, 0], [GAP], 1],
  ["a run killed by a signal is not retried", [undefined, 0], [GAP], 1],
  ["a gap is retried until there is another result", [2, 1, 0], [GAP], 2],
  ["a gap is returned after three attempts", [2, 2, 2, 0], [GAP], 3],
  ["a stuck node in one of the runs is not retried", [2, 0], [GAP, STUCK], 1],
  ["a broken client is not retried", [2, 0], [{ ...GAP, problems: ["It threw."] }], 1],
  ["UNKNOWN without a verdict is not retried", [2, 0], [], 1],
  ["a canary does not prevent a retry", [2, 0], [GAP, { ...STUCK, valid: false }], 2],
])("%s", async (_, codes, verdicts, attempt) => {
  const results = mkdtempSync(join(tmpdir(), "faultline-retry-"));
  mkdirSync(join(results, "system"));
  // The run of an earlier command does not count.
  writeVerdict(results, STUCK);
  const result = await retryOnUnknown(results, async (nth) => {
    for (const verdict of verdicts) writeVerdict(results, verdict);
    return { attempt: nth, exitCode: codes[nth - 1] };
  });
  expect(result).toEqual({ attempt, exitCode: codes[attempt - 1] });
});
