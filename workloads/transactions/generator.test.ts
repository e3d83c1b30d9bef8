import { expect, test } from "vitest";
import { DEFAULT_TRANSACTION_SHAPE } from "../../harness/core/plans/plan.ts";
import { perfect } from "../../harness/generator/testing/simulate.ts";
import { type TransactionMix, transactionOps } from "./generator.ts";

type MicroOperation = readonly [f: string, key: number, value: number | null];

const MIX: TransactionMix = {
  ...DEFAULT_TRANSACTION_SHAPE,
  maxWritesPerKey: 16,
  writesPerKey: undefined,
  seed: 7,
  keyCount: 4,
  writer: "append",
  readers: false,
};

function take(count: number, more: Partial<TransactionMix> = {}) {
  const lines = perfect(transactionOps({ ...MIX, ...more }), { threads: [0, 1], maxOps: count });
  return lines.map(({ thread, value }) => ({ thread, txn: value as readonly MicroOperation[] }));
}

test("tutorial: transactions of one to four reads and appends, each value once a key", () => {
  const txns = take(500);
  const all = txns.flatMap(({ txn }) => txn);
  const appended = all.filter(([f]) => f === "append");
  expect(new Set(txns.map(({ txn }) => txn.length))).toEqual(new Set([1, 2, 3, 4]));
  expect(appended.length / all.length).toBeCloseTo(0.5, 1);
  expect(new Set(appended.map(String)).size).toBe(appended.length);
  expect(all.every(([f, , value]) => (f === "r" ? value === null : f === "append"))).toBe(true);
});

test("a key is retired after its maximum number of writes", () => {
  const txns = take(300, { maxWritesPerKey: 3, keyCount: 2 });
  const writes = new Map<number, number>();
  const keysAt: number[][] = [];
  for (const { txn } of txns)
    for (const [f, key] of txn) {
      if (f === "append") writes.set(key, (writes.get(key) ?? 0) + 1);
      keysAt.push([key, ...(keysAt.at(-1) ?? [])].slice(0, 8));
    }
  expect(Math.max(...writes.values())).toBe(3);
  expect(writes.size).toBeGreaterThan(50);
  expect(Math.max(...keysAt.map((keys) => new Set(keys).size))).toBeLessThan(7);
});

test("zipf: the share of keys that get n writes is proportional to 1 / n", () => {
  const writes = new Map<number, number>();
  for (const { txn } of take(20_000, { maxWritesPerKey: 6, writesPerKey: "zipf" }))
    for (const [f, key, value] of txn) if (f === "append") writes.set(key, value);
  const counts = [...writes.values()];
  expect(Math.max(...counts)).toBe(6);
  for (const n of [1, 2, 3, 4, 5, 6]) {
    const share = counts.filter((count) => count === n).length / counts.length;
    expect(Math.abs(share - 1 / n / 2.45)).toBeLessThan(0.02);
  }
});

test("exponential: each key twice as often as the one before; uniform: all alike", () => {
  const shares = (keyDistribution: "exponential" | "uniform") => {
    const keys = take(2_000, { keyDistribution, maxWritesPerKey: 1e6 }).flatMap(({ txn }) =>
      txn.map(([, key]) => key),
    );
    return [0, 1, 2, 3].map((key) => keys.filter((each) => each === key).length / keys.length);
  };
  for (const [place, share] of shares("exponential").entries())
    expect(share).toBeCloseTo(2 ** place / 15, 1);
  for (const share of shares("uniform")) expect(share).toBeCloseTo(0.25, 1);
});

test("with readers, odd-numbered clients only read, and the seed determines the rest", () => {
  const byReaders = take(200, { readers: true }).filter(({ thread }) => thread === 1);
  expect(byReaders.length).toBeGreaterThan(20);
  expect(byReaders.every(({ txn }) => txn.every(([f]) => f === "r"))).toBe(true);
  expect(take(50)).toEqual(take(50));
  expect(take(50)).not.toEqual(take(50, { seed: 8 }));
});

test("with turns, readers revisit retired keys", () => {
  const lateReads = (turns) => {
    const all = take(500, { readers: true, turns }).flatMap(({ txn }) => txn);
    const isFull = (key, before) =>
      all.slice(0, before).filter((it) => it[0] === "append" && it[1] === key).length ===
      MIX.maxWritesPerKey;
    return all.filter(([, key], at) => isFull(key, at)).map(([f]) => f);
  };
  expect(lateReads(false)).toEqual([]);
  expect(new Set(lateReads(true))).toEqual(new Set(["r"]));
});
