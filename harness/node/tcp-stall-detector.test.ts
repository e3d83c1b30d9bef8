import fc from "fast-check";
import { expect, it } from "vitest";
import { MIN_STALL_CHECKS, type SendState, StallDetector } from "./tcp-stall-detector.ts";

it("reports a stall when queued bytes are not acknowledged in two further checks", () => {
  const detector = new StallDetector(MIN_STALL_CHECKS);
  expect(check(detector, 100, 0, 0)).toBe(false);
  expect(check(detector, 180, 0, 80)).toBe(false);
  expect(check(detector, 220, 0, 120)).toBe(false);
  expect(check(detector, 260, 20, 140)).toBe(true);
});

it("never reports an idle connection", () => {
  const detector = new StallDetector(MIN_STALL_CHECKS);
  for (let times = 0; times < 10; times++) expect(check(detector, 100, 0, 0)).toBe(false);
});

it("sees progress in a large write that the kernel has only partly accepted", () => {
  const detector = new StallDetector(MIN_STALL_CHECKS);
  // The kernel accepts more of the write in between, so the acknowledged count seems to fall and then rises.
  const held = [900, 600, 950, 650, 940, 700, 990];
  for (const bytes of held) expect(check(detector, 5000, 3000, bytes)).toBe(false);
});

it("never reports a connection that makes progress between every two checks", () => {
  const steps = fc.array(
    fc.record({ acknowledged: fc.integer({ min: 1, max: 99 }), more: fc.nat(99) }),
  );
  fc.assert(
    fc.property(steps, (checks) => {
      const detector = new StallDetector(MIN_STALL_CHECKS);
      let acknowledged = 0;
      for (const { acknowledged: bytes, more } of checks) {
        acknowledged += bytes;
        expect(check(detector, acknowledged + more, 0, more)).toBe(false);
      }
    }),
  );
});

function check(detector: StallDetector, ...[written, unsent, held]: [number, number, number]) {
  const state: SendState = {
    writtenBytes: written,
    unsentBytes: unsent,
    unacknowledgedBytes: held,
  };
  return detector.check(state);
}
