import fc from "fast-check";
import { expect, test } from "vitest";
import { LADDER_CASES } from "../../testing/interleaved.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";
import { hasLegalOrder } from "../register-history/testing/orders.ts";
import { randomSessions, registersOf } from "../register-history/testing/session-histories.ts";
import { pram } from "./pram.ts";

test("tutorial: sessions may disagree about concurrent writes, but not about one session's writes", () => {
  const disagree = registersOf("w x 1", "w x 2", "-, r x 1, r x 2", "-, r x 2, r x 1");
  expect(pram(disagree).holds).toBe(true);
  const backwards = pram(registersOf("w x 1, w x 2", "-, -, r x 2, r x 1"));
  expect(backwards).toMatchObject({ holds: false, anomalies: [{ anomaly: "view-cycle" }] });
  expect(backwards.anomalies[0]?.message).toBe(
    [
      "no order of all writes explains what session 1 read",
      "session 0 wrote 1 to x (line 1)",
      "session 0 wrote 2 to x (line 3)",
      "session 1 read 2 from x (line 5)",
      "session 1 read 1 from x (line 7)",
      "line 1 before line 3: session 0 ran them in this order",
      "line 3 before line 5, which read its value",
      "line 5 before line 7: session 1 ran them in this order",
      "line 3 before line 1: line 7 comes after the first and read the second",
      "so these operations form a cycle",
    ].join("\n"),
  );
});

test("a key that is empty after one of its writes was seen", () => {
  const result = pram(registersOf("w x 1, w y 2", "-, -, r y 2, r x 0"));
  expect(result.anomalies).toMatchObject([{ anomaly: "initial-read-after-write" }]);
  expect(result.anomalies[0]?.message).toContain("but line 7 returned the initial value");
});

test("ignores dependencies through another session", () => {
  expect(pram(registersOf("w x 1", "-, r x 1, w y 2", "-, -, -, r y 2, r x 0")).holds).toBe(true);
});

test("agrees with a search through all orders", () => {
  const shape = { sessions: 3, keys: 2, maxOps: 7 };
  fc.assert(
    fc.property(randomSessions(shape), (history) => {
      const result = pram(history);
      expect(result.holds).toBe(isPram(history));
      if (result.holds === false)
        expect(result.anomalies[0]?.message).toMatch(/form a cycle|returned the initial value/);
    }),
    { numRuns: LADDER_CASES },
  );
});

/** The definition: each session has an order of all writes and its own reads. */
function isPram(history: RegisterHistory): boolean {
  const { ops, sessions } = history;
  return sessions.every((own, session) => {
    const ids = ops.flatMap((op) => (op.writes || op.session === session ? [op.id] : []));
    const isBefore = (before: number, after: number): boolean =>
      before < after && ops[before]?.session === ops[after]?.session;
    return hasLegalOrder(history, ids, isBefore, new Set(own));
  });
}
