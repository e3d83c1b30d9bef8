import { expect, test } from "vitest";
import type { CheckerResult } from "../core/verdicts/verdict.ts";
import { fingerprintOf } from "./fingerprint.ts";

const invalid = (anomaly: string): CheckerResult => ({
  valid: false,
  reason: "seen",
  findings: [{ anomaly, message: "seen", ops: [1] }],
});

test("tutorial: a fingerprint names the checker and the anomaly, not the time or the node", () => {
  const checkers = { linearizable: invalid("nonlinearizable"), stats: { valid: true } as const };
  expect(fingerprintOf({ checkers })).toBe("linearizable/nonlinearizable");
});

test("an invariant violation takes precedence over client-visible anomalies", () => {
  const checkers = {
    linearizable: invalid("nonlinearizable"),
    invariants: invalid("one-leader-a-term"),
  };
  expect(fingerprintOf({ checkers })).toBe("invariants/one-leader-a-term");
});

test("unavailability comes last, because a crash is closer to the cause", () => {
  const checkers = { availability: invalid("stall"), nodes: invalid("crash") };
  expect(fingerprintOf({ checkers })).toBe("nodes/crash");
});

test("a valid or unknown run has no fingerprint, but a failed checker without findings has one", () => {
  const unknown: CheckerResult = { valid: "unknown", reason: "too little" };
  expect(fingerprintOf({ checkers: { stats: unknown, nodes: { valid: true } } })).toBeNull();
  expect(fingerprintOf({ checkers: { stats: unknown, echo: { valid: false } } })).toBe(
    "echo/invalid",
  );
});
