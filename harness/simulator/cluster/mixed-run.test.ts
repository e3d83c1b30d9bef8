import { describe, expect, it } from "vitest";
import { mixedRun } from "./testing/mixed-run.ts";

describe("a simulated run", () => {
  it("is identical event for event with the same seed, and differs with another seed", async () => {
    const traceOf = async (seed: number) => {
      const trace: string[] = [];
      const run = await mixedRun(seed, (nowUs, { kind, where, detail }) =>
        trace.push(`${nowUs} ${kind} ${where} ${detail}`),
      );
      return { ...run, trace };
    };
    const [first, again, other] = [await traceOf(1), await traceOf(1), await traceOf(2)];
    expect(again).toEqual(first);
    expect(first.trace).toHaveLength(first.eventCount);
    expect(other.hash).not.toBe(first.hash);
  });

  it("finishes under any mix of faults", async () => {
    for (let seed = 100; seed < 140; seed++)
      expect((await mixedRun(seed)).eventCount).toBeGreaterThan(1_000);
  });

  // If you changed the simulator or the fixture program on purpose, record the new hash here. Existing plans will then
  // replay differently.
  it("has the recorded hash on every machine and Node version", async () => {
    expect(await mixedRun(7)).toEqual({
      hash: "26f919fe6227fe38",
      eventCount: 2_338,
      virtualMs: 3_609,
    });
  });
});
