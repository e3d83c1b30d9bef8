import fc from "fast-check";
import { expect, test } from "vitest";
import { deriveSeed, drawBelow, random } from "./random.ts";

test("tutorial: a stream for each purpose, all from one seed", () => {
  const partition = random(7, "partition", 0);
  const kill = random(7, "kill", 0);
  const first = [partition.below(1000), partition.below(1000)];
  expect(first).not.toEqual([kill.below(1000), kill.below(1000)]);
  const again = random(7, "partition", 0);
  expect([again.below(1000), again.below(1000)]).toEqual(first);
});

test("the same on every machine and Node version", () => {
  expect(deriveSeed(7, "partition", 3)).toMatchInlineSnapshot(`2451812677569394`);
  const stream = random(7, "golden");
  expect(Array.from({ length: 8 }, () => stream.below(100))).toMatchInlineSnapshot(`
    [
      13,
      71,
      77,
      85,
      70,
      91,
      39,
      73,
    ]
  `);
});

test("a number and the same digits as text are different purposes", () => {
  expect(deriveSeed(7, 12)).not.toBe(deriveSeed(7, "12"));
  expect(deriveSeed(7, "a", "b")).not.toBe(deriveSeed(7, "ab"));
});

test("seeds stay safe integers, and large seeds stay distinct", () => {
  fc.assert(
    fc.property(fc.maxSafeNat(), fc.string(), (seed, purpose) => {
      const derived = deriveSeed(seed, purpose);
      expect(Number.isSafeInteger(derived) && derived >= 0).toBe(true);
    }),
  );
  expect(deriveSeed(2 ** 40, "x")).not.toBe(deriveSeed(0, "x"));
});

test("10,000 purposes give 10,000 seeds, and their low bits are even", () => {
  const seeds = Array.from({ length: 10_000 }, (_, n) => deriveSeed(1, "op", n));
  expect(new Set(seeds).size).toBe(10_000);
  const odd = seeds.filter((seed) => seed % 2 === 1).length;
  expect(odd).toBeGreaterThan(4_800);
  expect(odd).toBeLessThan(5_200);
});

test("the first samples of neighboring streams are uniform", () => {
  const counts = new Array<number>(4).fill(0);
  for (let n = 0; n < 8_000; n++) {
    const draw = random(3, "op", n).below(4);
    counts[draw] = (counts[draw] ?? 0) + 1;
  }
  for (const count of counts) expect(Math.abs(count - 2_000)).toBeLessThan(200);
});

test("samples stay in range, and a shuffle keeps the elements", () => {
  fc.assert(
    fc.property(fc.maxSafeNat(), fc.integer({ min: 1, max: 1000 }), (seed, limit) => {
      const stream = random(seed, "range");
      expect(stream.below(limit)).toBeLessThan(limit);
      const between = stream.between(-limit, limit);
      expect(Math.abs(between)).toBeLessThanOrEqual(limit);
      const list = Array.from({ length: limit % 20 }, (_, i) => i);
      expect([...stream.shuffle(list)].sort((a, b) => a - b)).toEqual(list);
    }),
  );
  expect(random(1, "never").chance(0, 10)).toBe(false);
  expect(random(1, "always").chance(10, 10)).toBe(true);
});

test("drawBelow gives the same values on every machine, in any order", () => {
  const draws = Array.from({ length: 8 }, (_, n) => drawBelow(7, n, 100));
  expect(draws).toMatchInlineSnapshot(`
    [
      24,
      71,
      53,
      97,
      82,
      91,
      40,
      88,
    ]
  `);
  expect(drawBelow(7, 5, 100)).toBe(draws[5]);
  expect(drawBelow(0, 0, 1)).toBe(0);
});

test("drawBelow stays in range, also above 2^32", () => {
  fc.assert(
    fc.property(fc.maxSafeNat(), fc.maxSafeNat(), fc.maxSafeNat(), (seed, n, largest) => {
      const draw = drawBelow(seed, n, largest + 1);
      expect(Number.isSafeInteger(draw) && draw >= 0 && draw <= largest).toBe(true);
    }),
  );
  const large = Array.from({ length: 1_000 }, (_, n) => drawBelow(1, n, 2 ** 40));
  expect(large.filter((draw) => draw >= 2 ** 39).length).toBeGreaterThan(400);
  expect(large.filter((draw) => draw >= 2 ** 39).length).toBeLessThan(600);
});

test("drawBelow is uniform, also in consecutive pairs, and neighboring seeds are uncorrelated", () => {
  const total = 64_000;
  const single = new Array<number>(16).fill(0);
  const pairs = new Array<number>(16).fill(0);
  const strangers = new Array<number>(16).fill(0);
  const count = (table: number[], cell: number): void => {
    table[cell] = (table[cell] ?? 0) + 1;
  };
  for (let n = 0; n < total; n++) {
    count(single, drawBelow(3, n, 16));
    count(pairs, drawBelow(3, n, 4) * 4 + drawBelow(3, n + 1, 4));
    count(strangers, drawBelow(3, n, 4) * 4 + drawBelow(4, n, 4));
  }
  // Six standard deviations; with fixed seeds this either holds or does not.
  for (const cell of [...single, ...pairs, ...strangers])
    expect(Math.abs(cell - total / 16)).toBeLessThan(6 * Math.sqrt(total / 16));
});
