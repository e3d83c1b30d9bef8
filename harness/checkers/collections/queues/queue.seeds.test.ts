import fc from "fast-check";
import { expect, test } from "vitest";
import { History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import type { Json } from "../../../core/values/json.ts";
import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { linearizable } from "../../linearizability/linearizable.ts";
import { historyOf } from "../../testing/histories.ts";
import {
  interleaved,
  LADDER_CASES,
  type PlannedOp,
  type Turn,
  turnsOf,
} from "../../testing/interleaved.ts";
import { queue } from "./queue.ts";

const BUDGET = { timeoutMs: 10_000, memoryMb: 256 };

const put = (element: number, type: PlannedOp["type"] = "ok"): PlannedOp => ({
  f: "enqueue",
  key: "k",
  value: element,
  type,
});
const take = (element: number | null): PlannedOp => ({
  f: "dequeue",
  key: "k",
  value: null,
  type: "ok",
  result: element,
});
/** An indeterminate dequeue. Null: it does not record which element it was removing. */
const taking = (observed: number | null): PlannedOp => ({
  f: "dequeue",
  key: "k",
  value: null,
  type: "info",
  ...(observed !== null && { observed }),
});

/** Builds a history of sequential operations. */
const oneByOne = (...actions: readonly PlannedOp[]): readonly Turn[] =>
  actions.flatMap((action) => [
    { process: 0, action },
    { process: 0, action },
  ]);

const check = (
  turns: readonly Turn[],
  claimed: readonly ConsistencyModel[] | null = null,
  settleMs = 0,
) => queue({ claimed, settleMs }).check(interleaved(turns), BUDGET);

test("tutorial: an acknowledged element is dequeued or is still in the queue", async () => {
  expect(await check(oneByOne(put(1), put(2), take(2), take(1), take(null)))).toMatchObject({
    valid: true,
    details: { attempted: 2, acknowledged: 2, dequeued: 2, lost: 0, missing: 0, drained: 1 },
  });
  const lost = await check(oneByOne(put(1), put(2), take(2), take(null)));
  expect(lost).toMatchObject({ valid: false, details: { dequeued: 1, lost: 1 } });
  expect(lost.findings).toEqual([
    {
      anomaly: "lost-write",
      key: "k",
      messageParts: expect.any(Array),
      message: [
        "the enqueue of element 1 (line 1) was acknowledged (line 2)",
        "no dequeue returned it, and no indeterminate dequeue can have removed it",
        "after the settling period, the dequeue at line 7 (process 0) found the queue empty",
      ].join("\n"),
      ops: [0, 1, 6, 7],
    },
  ]);
});

test("order is checked only for linearizable queues", async () => {
  const turns = oneByOne(put(1), put(2), take(2), take(1), take(null));
  expect(await check(turns, ["linearizable"])).toMatchObject({
    valid: false,
    findings: [{ anomaly: "reordered-elements", ops: [0, 1, 2, 3, 4, 5, 6, 7] }],
    details: { reordered: 1, falseEmpty: 0 },
  });
  const early = oneByOne(put(1), take(null), take(1));
  expect((await check(early, ["no-lost-writes"])).valid).toBe(true);
  expect(await check(early, ["linearizable"])).toMatchObject({
    valid: false,
    findings: [{ anomaly: "false-empty" }],
  });
});

test.each([
  ["an element that was never enqueued", oneByOne(put(1), take(9)), "thin-air-read"],
  ["one that was enqueued only later", oneByOne(take(1), put(1)), "thin-air-read"],
  ["one whose enqueue failed", oneByOne(put(1), put(2, "fail"), take(2)), "aborted-read"],
  ["one that comes twice", oneByOne(put(1), take(1), take(1)), "duplicated-element"],
  [
    "twice put, thrice taken",
    oneByOne(put(1), put(1), take(1), take(1), take(1)),
    "duplicated-element",
  ],
  [
    "taken again before it was put again",
    oneByOne(put(1), take(1), take(1), put(1)),
    "duplicated-element",
  ],
])("%s is a violation under every model, and is reported once", async (_, turns, anomaly) => {
  for (const claim of [[], ["linearizable"]] as const)
    expect((await check(turns, claim)).findings).toMatchObject([{ anomaly }]);
});

test("many findings of one kind do not hide others", async () => {
  const many = [1, 2, 3, 4, 5, 6, 7].flatMap((element) => [
    put(element),
    take(element),
    take(element),
  ]);
  const { findings, reason } = await check(oneByOne(...many, put(9), take(null)));
  const names = findings?.map(({ anomaly }) => anomaly);
  expect(names).toEqual([...Array(5).fill("duplicated-element"), "lost-write"]);
  expect(reason).toContain("(and 7 more)");
});

test("an indeterminate enqueue is dequeued at most once", async () => {
  const came = oneByOne(put(1), put(2, "info"), take(1), take(2), take(null));
  expect(await check(came)).toMatchObject({ valid: true, details: { recovered: 1 } });
  expect((await check(oneByOne(put(1), put(2, "info"), take(1), take(null)))).valid).toBe(true);
});

test("an indeterminate dequeue explains its observed element, or any one element", async () => {
  const with_ = (...takes: readonly PlannedOp[]) =>
    check(oneByOne(put(1), put(2), ...takes, take(null)));
  expect((await with_(taking(1), take(2))).valid).toBe(true);
  expect((await with_(taking(2), take(2))).findings).toMatchObject([{ anomaly: "lost-write" }]);
  expect((await with_(taking(null), take(2))).valid).toBe(true);
  expect((await with_(taking(null), taking(2))).valid).toBe(true);
  const both = await with_(taking(null));
  expect(both).toMatchObject({ valid: false, details: { lost: 1, missing: 2 } });
  expect(both.findings?.[0]?.message).toContain(
    "no dequeue returned any of these 2 elements, and indeterminate dequeues (line 5) can have removed at most 1",
  );
});

test("the result is unknown without an acknowledged enqueue or a settled empty dequeue", async () => {
  expect(await check(oneByOne(put(1, "fail"), take(null)))).toMatchObject({
    valid: "unknown",
    reason: "No enqueue was acknowledged.",
  });
  const left = oneByOne(put(1), put(2), take(1));
  expect(await check(left, null, 500)).toMatchObject({
    valid: "unknown",
    reason: expect.stringContaining(
      "1 of 1 queues for lost elements: no empty dequeue began 500 ms",
    ),
  });
  expect((await check(left, ["linearizable"], 500)).valid).toBe(true);
  expect((await check(left, ["read-your-writes"], 500)).valid).toBe(true);
  // Nothing is missing, so no empty dequeue is needed.
  expect((await check(oneByOne(put(1), take(1)), null, 500)).valid).toBe(true);
});

test("nothing settles while a fault is active", async () => {
  const cut = historyOf([{ atMs: 0, nemesis: { fault: "partition", phase: "start" } }]).ops;
  const rest = interleaved(oneByOne(put(1), take(null))).ops;
  const lines = [...cut, ...rest].map((op, index) => ({ ...op, index }));
  expect(
    await queue({ claimed: null, settleMs: 0 }).check(new History(lines), BUDGET),
  ).toMatchObject({
    valid: "unknown",
    reason: expect.stringContaining("a fault was still active at the end"),
  });
});

test("other operations are refused", async () => {
  const push: PlannedOp = { f: "push", key: "k", value: 1, type: "ok" };
  await expect(check(oneByOne(push))).rejects.toThrow("this checker does not know 'push'");
});

const element = fc.nat({ max: 2 });
const actions = fc.oneof(
  fc
    .record({ element, type: fc.constantFrom("ok", "ok", "fail", "info") })
    .map(({ element: own, type }) => put(own, type as PlannedOp["type"])),
  fc.option(element, { freq: 3 }).map(take),
  fc.option(element).map(taking),
);

/** The definitions by brute force: tries every assignment of missing elements to indeterminate dequeues. */
function twin({ operations }: History) {
  const puts = operations.filter(({ invoke }) => invoke.f === "enqueue");
  const takes = operations.filter(({ invoke }) => invoke.f === "dequeue");
  const lastPutNs = Math.max(
    0,
    ...puts.map(({ invoke, completion }) => (completion ?? invoke).time),
  );
  const returned = takes.filter((one) => outcomeOf(one) === "ok");
  const isDrained = returned.some(
    ({ invoke, completion }) => completion?.value === null && invoke.time >= lastPutNs,
  );
  const missing = [0, 1, 2].flatMap((own) => {
    const acknowledged = puts.filter((one) => one.invoke.value === own && outcomeOf(one) === "ok");
    const came = returned.filter(({ completion }) => completion?.value === own);
    return acknowledged.slice(came.length).map(() => own);
  });
  const open = takes.filter((one) => outcomeOf(one) === "info");
  // A dequeue whose observed element was returned elsewhere removes nothing.
  const lost = isDrained
    ? leastLost(
        missing,
        open.map(({ completion }) => completion?.observed ?? null),
      )
    : 0;
  return { lost, strange: [0, 1, 2].filter((own) => isStrange(own, puts, returned)).length };
}

function leastLost(missing: readonly number[], takers: readonly Json[]): number {
  const [taker, ...others] = takers;
  if (taker === undefined) return missing.length;
  const taken = missing.flatMap((own, at) =>
    taker === null || taker === own ? [leastLost(missing.toSpliced(at, 1), others)] : [],
  );
  return Math.min(leastLost(missing, others), ...taken);
}

/** Whether the element had at some point been dequeued more often than enqueued. */
function isStrange(own: number, puts: readonly Operation[], takes: readonly Operation[]): boolean {
  const ends = takes.flatMap(({ completion }) =>
    completion?.value === own ? [completion.index] : [],
  );
  const begun = puts.filter((one) => one.invoke.value === own && outcomeOf(one) !== "fail");
  return ends.some((end) => {
    const before = begun.filter(({ invoke }) => invoke.index < end).length;
    return ends.filter((other) => other <= end).length > before;
  });
}

const random = turnsOf(actions, { processes: 3, maxTurns: 18 });

test("agrees with the definitions on random histories", async () => {
  await fc.assert(
    fc.asyncProperty(random, async (turns) => {
      const history = interleaved(turns);
      const {
        details,
        findings = [],
        valid,
      } = await queue({ claimed: [], settleMs: 0 }).check(history, BUDGET);
      const { lost, strange } = twin(history);
      expect(details).toMatchObject({ lost });
      expect(findings).toHaveLength(strange);
      expect(valid === false).toBe(strange > 0);
    }),
    { numRuns: LADDER_CASES },
  );
});

test("reports a linearizability violation exactly when the model does", async () => {
  const seen = { accused: 0, legal: 0 };
  await fc.assert(
    fc.asyncProperty(random, async (turns) => {
      const history = interleaved(turns);
      const { valid } = await queue({ claimed: ["linearizable"], settleMs: 0 }).check(
        history,
        BUDGET,
      );
      const exact = await linearizable({ model: "fifo-queue", initial: null }).check(
        history,
        BUDGET,
      );
      expect(valid === false).toBe(exact.valid === false);
      seen[valid === false ? "accused" : "legal"]++;
    }),
    { numRuns: LADDER_CASES },
  );
  expect(Math.min(seen.accused, seen.legal)).toBeGreaterThan(LADDER_CASES / 20);
});

test("a drain returns a list and empties the queue", async () => {
  const drain = (elements: readonly number[] | null): PlannedOp => ({
    f: "drain",
    key: "k",
    value: null,
    type: elements === null ? "info" : "ok",
    ...(elements !== null && { result: elements }),
  });
  const puts = [put(1), put(2), put(3), take(2)];
  const late = 5_000;
  expect(await check(oneByOne(...puts, drain([3, 1])), null, late)).toMatchObject({ valid: true });
  const lost = await check(oneByOne(...puts, drain([3])), null, late);
  expect(lost).toMatchObject({ valid: false, details: { lost: 1 } });
  expect(lost.findings?.[0]?.message).toContain("the enqueue of element 1");
  const [strange] = (await check(oneByOne(...puts, drain([1, 3, 9])), null, late)).findings ?? [];
  expect(strange?.anomaly).toBe("thin-air-read");
  // An indeterminate drain may have removed everything.
  const excused = await check(oneByOne(...puts, drain(null), drain([])), null, late);
  expect(excused).toMatchObject({ valid: true });
  expect(await check(oneByOne(...puts, drain([1, 3])), ["linearizable"], late)).toMatchObject({
    valid: "unknown",
    reason: expect.stringContaining("cannot be checked, because a queue was drained"),
  });
});

test("with redelivery, duplicates are counted but allowed, and order is not checked", async () => {
  const history = interleaved(oneByOne(put(1), put(2), take(2), take(1), take(1), take(null)));
  const verify = (mayComeAgain: boolean) =>
    queue({ claimed: ["linearizable"], mayComeAgain, settleMs: 0 }).check(history, BUDGET);
  expect(await verify(true)).toMatchObject({ valid: true, details: { duplicated: 1 } });
  expect(await verify(false)).toMatchObject({ valid: false, details: { duplicated: 1 } });
});

test("an indeterminate dequeue does not excuse an element that a log has lost", async () => {
  const before = [put(1), put(2), put(3), take(1), take(1), taking(null)];
  const withLog = (...result) =>
    check(oneByOne(...before, { ...take(null), f: "read-log", result }));
  expect(await withLog(1, 2, 3)).toMatchObject({ valid: true, details: { duplicated: 1 } });
  expect(await withLog(1, 3)).toMatchObject({ valid: false, details: { lost: 1 } });
  expect(await withLog(1, 2, 3, 4)).toMatchObject({ valid: false, details: { unexpected: 1 } });
});
