import { expect, test } from "vitest";
import type { Plan } from "../../core/plans/plan.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import type { RunSummary } from "../run-summary.ts";
import { BASE_PLAN } from "../testing/base-plan.ts";
import { type HuntOptions, type HuntWorker, hunt } from "./hunt.ts";

const VALID: RunSummary = {
  valid: true,
  fingerprint: null,
  reason: "No violation found.",
  hash: "00",
  eventCount: 1_000,
  virtualMs: 5_000,
  cpuMs: 20,
  operationCount: 10,
  faultCount: 3,
  marks: { election: 3 },
  models: {},
  brokenBy: {},
};
const invalid = (fingerprint: string): RunSummary => ({ ...VALID, valid: false, fingerprint });

/** A hunt in which `results` gives the result for each seed. */
function huntIn(
  results: (seed: number) => RunSummary | Promise<RunSummary>,
  more: Partial<HuntOptions> = {},
) {
  let workers = 0;
  const startWorker = (): HuntWorker => {
    workers++;
    return { run: async ({ seed }) => results(seed), stop() {} };
  };
  const result = hunt({
    planOf: (seed) => ({ ...BASE_PLAN, seed }),
    firstSeed: 1,
    seedCount: 20,
    timeLimitMs: null,
    jobs: 2,
    keepGoing: false,
    startWorker,
    clock: createRealClock(),
    interrupt: new AbortController().signal,
    ...more,
  });
  return result.then((found) => ({ ...found, workers }));
}

test("tutorial: seeds are simulated in order until the first violation", async () => {
  const { finds, tally } = await huntIn((seed) => (seed === 7 ? invalid("a/b") : VALID), {
    seedCount: 1_000,
  });
  expect(finds.map(({ fingerprint, plan }) => [fingerprint, plan.seed])).toEqual([["a/b", 7]]);
  expect(tally.violations).toBe(1);
  expect(tally.seeds).toBe(7 + 32);
});

test("a slightly later seed with the same violation and fewer faults is preferred", async () => {
  const { finds } = await huntIn(
    (seed) => ({ ...invalid(seed === 5 ? "c/d" : "a/b"), faultCount: seed === 9 ? 1 : 4 }),
    { seedCount: 1_000 },
  );
  expect(finds.map(({ fingerprint, plan }) => [fingerprint, plan.seed])).toEqual([["a/b", 9]]);
});

test("a violation is announced once, before the search for a simpler one", async () => {
  const seen: (number | string)[] = [];
  const results = (seed: number) => {
    seen.push(seed);
    return seed >= 3 ? invalid("a/b") : VALID;
  };
  await huntIn(results, { jobs: 1, onFind: ({ plan }) => seen.push(`found ${plan.seed}`) });
  expect(seen.filter((it) => typeof it === "string")).toEqual(["found 3"]);
  expect(seen.indexOf("found 3")).toBeLessThan(seen.indexOf(6));
});

test("a simpler run that only a faster worker reached is not preferred", async () => {
  let resolve = () => {};
  const isLate = new Promise<void>((done) => {
    resolve = done;
  });
  const results = async (seed: number) => {
    if (seed === 9) resolve();
    if (seed === 2) await isLate;
    return seed === 2 || seed === 9 ? { ...invalid("a/b"), faultCount: 10 - seed } : VALID;
  };
  const { finds } = await huntIn(results, { extraSeeds: 3 });
  expect(finds.map(({ plan }) => plan.seed)).toEqual([2]);
});

test("without a violation, all requested seeds run, and marks and events are summed", async () => {
  const { finds, tally } = await huntIn((seed) =>
    seed === 4 ? { ...VALID, marks: { election: 1, "fault kill": 2 } } : VALID,
  );
  expect(finds).toEqual([]);
  expect(tally).toMatchObject({ seeds: 20, events: 20_000, violations: 0, unknown: 0 });
  expect(tally.marks).toEqual([
    ["fault kill", 1],
    ["election", 20],
  ]);
});

test("the lowest seed wins among violations found concurrently", async () => {
  const late = new Promise<RunSummary>((resolve) => setTimeout(() => resolve(invalid("a/b")), 20));
  const { finds } = await huntIn((seed) => (seed === 1 ? late : invalid("a/b")));
  expect(finds.map(({ plan }) => plan.seed)).toEqual([1]);
});

test("with keepGoing, one run per fingerprint is kept", async () => {
  const { finds, tally } = await huntIn((seed) => invalid(seed % 2 === 0 ? "even" : "odd"), {
    keepGoing: true,
  });
  expect(finds.map(({ fingerprint, plan }) => [fingerprint, plan.seed])).toEqual([
    ["odd", 1],
    ["even", 2],
  ]);
  expect(tally).toMatchObject({ seeds: 20, violations: 20, fingerprints: 2 });
});

test("both runs of a crashed worker are retried, and a run that crashes the next worker too is reported", async () => {
  let workers = 0;
  const { tally } = await huntIn(() => VALID, {
    jobs: 1,
    startWorker: () => {
      workers++;
      let isDead = false;
      const run = async ({ seed }: Plan): Promise<RunSummary> => {
        await Promise.resolve();
        isDead ||= seed === 5;
        if (isDead) throw new Error("it ended (SIGKILL)");
        return VALID;
      };
      return { run, stop() {} };
    },
  });
  expect(tally).toMatchObject({ seeds: 20, unknown: 1 });
  expect(tally.unknownRuns).toEqual([{ seed: 5, reason: "it ended (SIGKILL)" }]);
  // The worker that crashed, one for each of the two retried runs, and the replacement.
  expect(workers).toBe(4);
});

test("the first seeds go to separate workers", async () => {
  const { workers } = await huntIn(() => VALID, { seedCount: 2, jobs: 8 });
  expect(workers).toBe(2);
});

test("an interrupt ends the hunt after the runs in progress", async () => {
  const controller = new AbortController();
  const { tally } = await huntIn(
    (seed) => {
      if (seed === 3) controller.abort();
      return VALID;
    },
    { interrupt: controller.signal, jobs: 1 },
  );
  expect(tally.seeds).toBe(3);
});

test("one seed in 64 is simulated twice, and counted once", async () => {
  const simulated: number[] = [];
  const { tally } = await huntIn(
    (seed) => {
      simulated.push(seed);
      return VALID;
    },
    { firstSeed: 1, seedCount: 130, jobs: 1 },
  );
  const twice = simulated.filter((seed, at) => simulated.indexOf(seed) !== at);
  expect(twice).toEqual([64, 128]);
  expect(tally.seeds).toBe(130);
});

test("a nondeterministic seed ends the hunt", async () => {
  const simulated: number[] = [];
  const result = huntIn(
    (seed) => {
      simulated.push(seed);
      return { ...VALID, hash: `run ${simulated.length}` };
    },
    { firstSeed: 64, seedCount: 20, jobs: 1 },
  );
  await expect(result).rejects.toThrow(
    "Seed 64 is not deterministic: the first run had hash run 1, the second run 3",
  );
  // The run that was already in progress is the last one.
  expect(simulated).toEqual([64, 65, 64, 66]);
});

test("a run that was lost has no hash to compare", async () => {
  const { tally } = await huntIn(() => ({ ...VALID, valid: "unknown", hash: null }), {
    firstSeed: 64,
    seedCount: 1,
    jobs: 1,
  });
  expect(tally).toMatchObject({ seeds: 1, unknown: 1 });
});
