import { expect, test } from "vitest";
import { History } from "../../../core/history/history.ts";
import { NS_PER_MS } from "../../../core/ids.ts";
import { BASE_PLAN } from "../../testing/base-plan.ts";
import { shrink } from "./shrink.ts";

const LOST = "set/lost-write";
const LOST_VALUE = 20;
const add = (value) => ({ atMs: 10 * value, thread: 0, f: "add", value });
const kill = (startAtMs) => ({
  fault: "kill",
  startAtMs,
  stopAtMs: startAtMs + 80,
  value: { nodes: ["n1"] },
});

const PLAN = {
  ...BASE_PLAN,
  concurrency: 1,
  timeLimitMs: 2_000,
  schedule: {
    operations: [
      ...Array.from({ length: 30 }, (_, value) => add(value)),
      { atMs: 2_000, thread: 0, f: "read", value: null },
    ],
    faults: [kill(50), kill(203.5), kill(300)],
  },
};

/** A fake system that gets slower with each operation, and loses one value if it is killed within 1 ms of the response. */
const losing =
  (isNamed) =>
  async ({ schedule: { faults, operations } }) => {
    const endOf = (it) => it.atMs + 1 + operations.indexOf(it) / 10;
    const lines = operations.flatMap((it) =>
      [
        ["invoke", it.atMs],
        ["ok", endOf(it)],
      ].map(([type, ms]) => ({ type, time: ms * NS_PER_MS, process: 0, f: it.f, value: it.value })),
    );
    const at = operations.findIndex(({ value }) => value === LOST_VALUE);
    const isLost =
      at >= 0 &&
      operations.at(-1).f === "read" &&
      faults.some(
        ({ startAtMs }) =>
          startAtMs > endOf(operations[at]) && startAtMs <= endOf(operations[at]) + 1,
      );
    const findings = [{ ops: isNamed ? [2 * at + 1, lines.length - 1] : [] }];
    return {
      history: new History(lines.map((line, index) => ({ ...line, index }))),
      verdict: { checkers: { set: { findings } } },
      fingerprint: isLost ? LOST : null,
      eventCount: 1,
      hash: "",
    };
  };
const budget = { runs: 200, events: 200 };

test("a frugal search moves the crash to the named operation, which removals alone cannot do", async () => {
  const frugal = await shrink(PLAN, LOST, losing(true), { ...budget, isFrugal: true });
  expect(frugal).toMatchObject({ faults: 1, operations: 2, isMinimal: true });
  expect(frugal.runs).toBeLessThan(15);
  expect((await shrink(PLAN, LOST, losing(true), budget)).operations).toBeGreaterThan(10);
});

test("without named operations, a frugal search removes as much as a full one", async () => {
  const frugal = await shrink(PLAN, LOST, losing(false), { ...budget, isFrugal: true });
  const { faults, operations } = await shrink(PLAN, LOST, losing(false), budget);
  expect(frugal).toMatchObject({ faults, operations });
});

test("a frugal search gives a short run more packet loss, if a race needs luck", async () => {
  const reads = Array.from({ length: 40 }, (_, at) => ({ ...add(at), f: "read" }));
  const planWith = (lossPpm) => ({ ...PLAN, lossPpm, schedule: { operations: reads, faults: [] } });
  /** Fails in the original run, or with high loss if the named read has both of its neighbors. */
  const racing = async ({ lossPpm, schedule: { operations } }) => {
    const at = operations.findIndex(({ atMs }) => atMs === 10 * LOST_VALUE);
    const hasNeighbors = [-10, 0, 10].every((ms) =>
      operations.some(({ atMs }) => atMs === 10 * LOST_VALUE + ms),
    );
    const lines = operations.flatMap(({ atMs, f, value }) => [
      { type: "invoke", time: atMs * NS_PER_MS, process: 0, f, value },
      { type: "ok", time: (atMs + 10) * NS_PER_MS, process: 0, f, value },
    ]);
    const isFailing = operations.length === reads.length || (hasNeighbors && lossPpm > 100_000);
    return {
      history: new History(lines.map((line, index) => ({ ...line, index }))),
      verdict: { checkers: { set: { findings: [{ ops: [2 * at + 1] }] } } },
      fingerprint: isFailing ? LOST : null,
      eventCount: 1,
      hash: "",
    };
  };
  const frugal = { ...budget, isFrugal: true };
  const needsLoss = async (plan) => ({
    ...(await racing(plan)),
    ...(plan.lossPpm === 0 && { fingerprint: null }),
  });
  expect((await shrink(planWith(10_000), LOST, needsLoss, frugal)).operations).toBe(3);
  // A network without loss gets none.
  expect((await shrink(planWith(0), LOST, racing, frugal)).plan.lossPpm).toBe(0);
});
