import fc from "fast-check";
import { expect, test } from "vitest";
import { lockChecker } from "../../harness/checkers/lock/checker.ts";
import { holdingsOf } from "../../harness/checkers/lock/holdings.ts";
import { overlapsIn, tokensGoingBack } from "../../harness/checkers/lock/overlaps.ts";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { History } from "../../harness/core/history/history.ts";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { lock } from "./lock.ts";

/** A fake lock service, with an optional bug. */
function locks(mistake = "none") {
  const holders = new Map();
  let token = 0;
  let count = 0;
  return (node, { key, token: theirs, type }) => {
    const isWrong = ++count % 9 === 0;
    const holder = holders.get(key);
    if (type === "release") {
      const isTheirs = holder?.token === theirs;
      if (isTheirs || mistake === "lets any client release") holders.delete(key);
      return isTheirs ? { type: "release_ok" } : { type: "error", code: 22 };
    }
    const forgets = mistake === "forgets holders" && isWrong;
    const skipsOthers = mistake === "does not ask the others" && holder?.node !== node;
    if (holder !== undefined && !forgets && !skipsOthers) return { type: "error", code: 22 };
    token = mistake === "resets its tokens after a restart" && isWrong ? 1 : token + 1;
    holders.set(key, { node, token });
    return { type: "acquire_ok", token, lease_ms: 10_000 };
  };
}

test("tutorial: a client acquires a lock, writes, and releases it", async () => {
  const { history, results } = await runOnFakeNodes(lock, locks());
  const [{ details, valid }] = results;
  expect({ valid, ...details }).toMatchObject({ valid: true, twoHolders: 0, lateWrites: 0 });
  expect(details.writes).toBeGreaterThan(30);
  const ends = history.ops.filter(({ type }) => type === "ok");
  expect(ends.find(({ f }) => f === "acquire").value).toEqual({ token: 1, leaseMs: 10_000 });
  expect(ends.find(({ f }) => f === "write").value).toEqual({ token: 1, count: 1 });
});

test.each([
  ["forgets holders", ["two-holders"]],
  ["does not ask the others", ["two-holders"]],
  ["resets its tokens after a restart", ["token-went-back"]],
])("detects a service that %s", async (mistake, anomalies) => {
  expect(await verdictOn(lock, locks(mistake))).toEqual({ valid: false, anomalies });
});

/** Builds a history of clients `a` and `b`, with one event every 100 ms. */
function reported(...lines) {
  return new History(
    lines.map(([process, type, f, value = null], index) => ({
      index,
      time: index * 1e8,
      process,
      type,
      f,
      key: 0,
      value,
    })),
  );
}

const TOO_LATE = reported(
  [0, "invoke", "acquire"],
  [0, "ok", "acquire", { token: 1, leaseMs: 250 }],
  [1, "invoke", "acquire"],
  [1, "ok", "acquire", { token: 2, leaseMs: 250 }],
  [1, "invoke", "write"],
  [1, "ok", "write", { token: 2, count: 1 }],
  [0, "invoke", "write"],
  [0, "ok", "write", { token: 1, count: 2 }],
);

test.each([
  [null, false],
  ["linearizable", false],
  ["regular", true],
  ["sequential", true],
])("a client that outlives its lease violates %s: %s", async (model, valid) => {
  const claimed = model && [model];
  const verdict = await lockChecker({ claimed }).check(TOO_LATE, BUDGET);
  expect(verdict.valid).toBe(valid);
  expect(verdict.details).toMatchObject({ lateWrites: 1, stoppedByTokens: 1 });
  if (!valid) expect(verdict.reason).toMatch(/process 0 got lock 0 at line 2.*line 7.*line 4/);
});

test("granting a lock before the lease expires violates every model that respects leases", async () => {
  const lines = TOO_LATE.ops.map((op) => ({ ...op, time: op.time / 10 }));
  const { findings } = await lockChecker({ claimed: ["regular"] }).check(
    new History(lines),
    BUDGET,
  );
  expect(findings[0].anomaly).toBe("overlapping-leases");
});

test("a claim about tokens needs tokens in the history", async () => {
  const history = reported([0, "invoke", "acquire"], [0, "ok", "acquire", { token: null }]);
  const check = (claimed) => lockChecker({ claimed }).check(history, BUDGET);
  expect((await check(["sequential"])).valid).toBe("unknown");
  expect((await check(null)).valid).toBe(true);
});

/** Random clients that acquire, write and release in any order, with any tokens. */
const anyHistory = fc
  .array(fc.record({ process: fc.nat(3), token: fc.nat(12) }), { maxLength: 40 })
  .map((steps) => {
    const phases = new Map();
    const shapes = ["invoke acquire", "ok acquire", "invoke write", "ok write", "invoke release"];
    const lines = steps.map(({ process, token }) => {
      const phase = phases.get(process) ?? 0;
      phases.set(process, (phase + 1) % 6);
      const [type, f] = (shapes[phase] ?? "ok release").split(" ");
      return [process, type, f, { token, count: 1 }];
    });
    return reported(...lines);
  });

test("both searches match their definitions", () => {
  fc.assert(
    fc.property(anyHistory, (history) => {
      const [holdings = []] = holdingsOf(history);
      const start = ({ granted }) => granted.index;
      const end = ({ last }) => last.index;
      const within = holdings.filter((b) =>
        holdings.some((a) => start(a) < start(b) && start(b) < end(a)),
      );
      expect(overlapsIn(holdings, start, end).map(({ later }) => later)).toEqual(within);
      const back = holdings.filter((b) =>
        holdings.some(
          (a) =>
            (start(a) < b.acquire.index && a.token >= b.token) ||
            (a.acquire.index < b.acquire.index && a.token === b.token),
        ),
      );
      expect(new Set(tokensGoingBack(holdings).map(({ later }) => later))).toEqual(new Set(back));
    }),
  );
});
