import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type LinkConditions, PERFECT_LINKS } from "../cluster.ts";
import { messageOutcomeOf } from "./message-outcome.ts";

const baseline = { baseUs: 100, tailPpm: 0, tailUs: 0 };
const COUNT = 4_000;

/** The outcomes of many messages under these conditions. */
function outcomes(conditions: Partial<LinkConditions>, seed = 1) {
  const all = [{ ...PERFECT_LINKS, ...conditions }];
  return Array.from({ length: COUNT }, (_, i) => messageOutcomeOf(seed, i, baseline, all));
}

const mean = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0) / numbers.length;
const firstDelays = (conditions: Partial<LinkConditions>) =>
  outcomes(conditions).map(({ delayUs }) => delayUs as number);

describe("fateOf", () => {
  it("applies the link's baseline delay even under perfect conditions", () => {
    for (const delay of firstDelays({})) {
      expect(delay).toBeGreaterThanOrEqual(100);
      expect(delay).toBeLessThanOrEqual(200);
    }
  });

  it.each([
    ["constant", 20_000, 20_000],
    ["uniform", 0, 40_000],
    ["exponential", 0, 700_000],
  ] as const)("%s latency has its mean and its range", (kind, least, most) => {
    const delays = firstDelays({ latency: { kind, meanMs: 20 } }).map((us) => us - 150);
    expect(mean(delays)).toBeGreaterThan(18_500);
    expect(mean(delays)).toBeLessThan(22_500);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(least - 60);
    expect(Math.max(...delays)).toBeLessThanOrEqual(most + 60);
  });

  it("drops, duplicates and reorders at the configured rates", () => {
    const lost = outcomes({ lossPpm: 300_000 }).filter(({ delayUs }) => delayUs === null);
    const doubled = outcomes({ duplicatePpm: 100_000 }).filter(({ secondUs }) => secondUs !== null);
    const overtaken = outcomes({ reorderPpm: 50_000 }).filter((outcome) => outcome.overtaken);
    expect(lost.length / COUNT).toBeCloseTo(0.3, 1);
    expect(doubled.length / COUNT).toBeCloseTo(0.1, 1);
    expect(overtaken.length / COUNT).toBeCloseTo(0.05, 1);
  });

  it("gives a message the same outcome regardless of other messages and other conditions", () => {
    const conditions = fc.record({
      latency: fc.constant({ kind: "uniform", meanMs: 5 } as const),
      lossPpm: fc.nat(1_000_000),
      duplicatePpm: fc.nat(1_000_000),
      reorderPpm: fc.constant(0),
    });
    fc.assert(
      fc.property(conditions, fc.nat(), fc.nat(), (all, stream, nth) => {
        const outcome = messageOutcomeOf(stream, nth, baseline, [all]);
        expect(messageOutcomeOf(stream, nth, baseline, [all])).toEqual(outcome);
        const calm = messageOutcomeOf(stream, nth, baseline, [
          { ...all, lossPpm: 0, duplicatePpm: 0 },
        ]);
        if (outcome.delayUs !== null) expect(outcome.delayUs).toBe(calm.delayUs);
      }),
    );
  });
});
