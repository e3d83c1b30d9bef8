import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { canonicalJson, type Json } from "../../../../harness/core/values/json.ts";
import { compareTimestamps } from "../hybrid-clock.ts";
import type { Crdt } from "./crdt.ts";
import { gCounter } from "./g-counter.ts";
import { gSet } from "./g-set.ts";
import { type LwwRegisterOp, lwwRegister } from "./lww-register.ts";
import { type OrSetOp, orSet } from "./or-set.ts";
import { pnCounter } from "./pn-counter.ts";
import { type AppliedOp, runReplicas, type Step, stepsOf } from "./testing/replicas.ts";

test("tutorial: replicas count independently and merge in any order", () => {
  const [a, b, c] = [{ n1: 4 }, { n1: 2, n2: 3 }, { n1: 2, n2: 1, n3: 5 }];
  const merged = gCounter.merge(gCounter.merge(a, b), c);
  expect(merged).toEqual({ n1: 4, n2: 3, n3: 5 });
  expect(gCounter.value(merged)).toBe(12);
  expect(gCounter.merge(c, gCounter.merge(b, a))).toEqual(merged);
});

test("an add wins over a concurrent remove", () => {
  const before = orSet.apply(orSet.empty, { f: "add", element: "x" }, "n1");
  const again = orSet.apply(before, { f: "add", element: "x" }, "n1");
  const without = orSet.apply(before, { f: "remove", element: "x", context: null }, "n2");
  expect(orSet.value(without)).toEqual([]);
  expect(orSet.value(orSet.merge(before, without))).toEqual([]);
  expect(orSet.value(orSet.merge(again, without))).toEqual(["x"]);
});

test("a remove with a read's context also works on a replica that has not seen the add", () => {
  const added = orSet.apply(orSet.empty, { f: "add", element: "x" }, "n1");
  const context = orSet.context(added) as Readonly<Record<string, readonly [string, number][]>>;
  const elsewhere = orSet.apply(orSet.empty, { f: "remove", element: "x", context }, "n2");
  expect(orSet.value(orSet.merge(elsewhere, added))).toEqual([]);
});

/** A CRDT, a generator of its operations, and its expected value given a set of known operations. */
interface Subject<State extends Json, Op, Value extends Json, Draft> {
  readonly crdt: Crdt<State, Op, Value>;
  readonly draft: fc.Arbitrary<Draft>;
  readonly opOf: (draft: Draft, number: number, replica: string, context: Json) => Op;
  readonly expected: (known: readonly number[], done: readonly AppliedOp<Op>[]) => Json;
}

const sumOf = (known: readonly number[], done: readonly AppliedOp<{ readonly delta: number }>[]) =>
  known.reduce((sum, number) => sum + (done[number]?.op.delta ?? 0), 0);

const element = fc.constantFrom<Json>("a", "b", 3, { c: [1] });
const inOrder = (elements: Iterable<Json>): readonly Json[] =>
  [...new Set([...elements].map(canonicalJson))].sort().map((text) => JSON.parse(text));

describe.each([
  [
    "g-counter",
    lawsOf({
      crdt: gCounter,
      draft: fc.nat({ max: 4 }),
      opOf: (delta) => ({ f: "add", delta }),
      expected: sumOf,
    }),
  ],
  [
    "pn-counter",
    lawsOf({
      crdt: pnCounter,
      draft: fc.integer({ min: -4, max: 4 }),
      opOf: (delta) => ({ f: "add", delta }),
      expected: sumOf,
    }),
  ],
  [
    "g-set",
    lawsOf({
      crdt: gSet,
      draft: element,
      opOf: (drawn) => ({ f: "add", element: drawn }),
      expected: (known, done) => inOrder(known.map((number) => done[number]?.op.element ?? null)),
    }),
  ],
  [
    "lww-register",
    lawsOf({
      crdt: lwwRegister,
      draft: fc.record({ wallMs: fc.nat({ max: 3 }), value: fc.nat({ max: 2 }) }),
      opOf: ({ wallMs, value }, _, node): LwwRegisterOp => ({
        f: "write",
        value,
        timestamp: { wallMs, logical: 0, node },
      }),
      expected: lastWrite,
    }),
  ],
  [
    "or-set",
    lawsOf({
      crdt: orSet,
      draft: fc.record({
        f: fc.constantFrom("add" as const, "remove" as const),
        element,
        withContext: fc.boolean(),
      }),
      opOf: ({ f, element, withContext }, _, __, context): OrSetOp =>
        f === "add"
          ? { f, element }
          : (orSet.opSchema.parse({
              f,
              element,
              context: withContext ? context : null,
            }) as OrSetOp),
      expected: elementsLeft,
    }),
  ],
])("%s", (_, { laws, twin }) => {
  test("merge is commutative, associative and idempotent, and never loses information", laws);
  test("the value matches a reference model that keeps every operation", twin);
});

function lawsOf<State extends Json, Op, Value extends Json, Draft>(
  subject: Subject<State, Op, Value, Draft>,
) {
  const { crdt, draft, opOf, expected } = subject;
  const playOf = (steps: readonly Step<Draft>[]) => runReplicas(crdt, steps, opOf);
  const laws = (): void =>
    fc.assert(
      fc.property(stepsOf(draft), (drawn) => {
        const { replicas, steps } = playOf(drawn);
        const [a, b, c] = replicas.map(({ state }) => state) as [State, State, State];
        const ab = crdt.merge(a, b);
        expect(ab).toEqual(crdt.merge(b, a));
        expect(crdt.merge(ab, c)).toEqual(crdt.merge(a, crdt.merge(b, c)));
        expect(crdt.merge(a, a)).toEqual(a);
        expect(crdt.merge(crdt.empty, a)).toEqual(a);
        for (const part of [crdt.empty, JSON.parse(JSON.stringify(a)) as State, b])
          expect(crdt.merge(ab, part)).toBe(ab);
        for (const { before, after } of steps)
          expect(crdt.merge(before.state, after.state)).toEqual(after.state);
        expect(crdt.stateSchema.parse(JSON.parse(JSON.stringify(ab)))).toEqual(ab);
      }),
      { numRuns: 300 },
    );
  const twin = (): void =>
    fc.assert(
      fc.property(stepsOf(draft), (drawn) => {
        const { done, steps } = playOf(drawn);
        for (const { after } of steps)
          expect(crdt.value(after.state)).toEqual(expected([...after.known], done));
      }),
      { numRuns: 300 },
    );
  return { laws, twin };
}

function lastWrite(known: readonly number[], done: readonly AppliedOp<LwwRegisterOp>[]): Json {
  const writes = known.flatMap((number) => done[number]?.op ?? []);
  const [last] = writes.toSorted(
    (a, b) => compareTimestamps(b.timestamp, a.timestamp) || Number(b.value) - Number(a.value),
  );
  return last?.value ?? null;
}

/** An add is live until a known remove has observed it. An add replaces the adds that its replica knew. */
function elementsLeft(known: readonly number[], done: readonly AppliedOp<OrSetOp>[]): Json {
  return inOrder(addsLeft(known, done).map((number) => done[number]?.op.element ?? null));
}

function addsLeft(
  known: readonly number[],
  done: readonly AppliedOp<OrSetOp>[],
): readonly number[] {
  const gone = new Set(
    known.flatMap((number) => {
      const { op, known: before, seen } = done[number] as AppliedOp<OrSetOp>;
      const within = op.f === "remove" && op.context !== null ? seen : before;
      return addsLeft([...within], done).filter(
        (add) => canonicalJson(done[add]?.op.element ?? null) === canonicalJson(op.element),
      );
    }),
  );
  return known.filter((number) => done[number]?.op.f === "add" && !gone.has(number));
}
