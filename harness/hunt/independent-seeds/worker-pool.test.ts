import { expect, test } from "vitest";
import { BASE_PLAN } from "../testing/base-plan.ts";
import { REJECTED } from "./shrink/candidate.ts";
import { WorkerPool } from "./worker-pool.ts";

const NEEDED = new AbortController().signal;
const planOf = (seed) => ({ ...BASE_PLAN, seed });

/** Workers that exit on seed 13. The event count of a result is its seed. */
function poolOf(size) {
  const log = { started: 0, stopped: 0, seeds: [] };
  const pool = new WorkerPool(size, () => {
    log.started++;
    const run = async ({ seed }) => {
      log.seeds.push(seed);
      if (seed === 13) throw new Error("exited");
      return { fingerprint: null, eventCount: seed, violatedAtMs: null };
    };
    return { run, runCandidate: run, stop: () => log.stopped++ };
  });
  return { pool, log };
}

test("the workers of a search go on to simulate candidates, until the pool is closed", async () => {
  const { pool, log } = poolOf(2);
  for (const worker of [pool.take(), pool.take()]) {
    await worker.run(planOf(1));
    worker.stop();
  }
  const results = await Promise.all(
    [2, 3, 4, 5].map((seed) => pool.run(planOf(seed), "a/b", NEEDED)),
  );
  expect(results.map(({ eventCount }) => eventCount)).toEqual([2, 3, 4, 5]);
  expect(log).toMatchObject({ started: 2, stopped: 0 });
  pool.close();
  expect(log.stopped).toBe(2);
});

test("a candidate that ends two workers is rejected, and the next one gets a new worker", async () => {
  const { pool, log } = poolOf(1);
  expect(await pool.run(planOf(13), "a/b", NEEDED)).toBe(REJECTED);
  expect(await pool.run(planOf(2), "a/b", NEEDED)).toMatchObject({ eventCount: 2 });
  expect(log).toEqual({ started: 3, stopped: 2, seeds: [13, 13, 2] });
});

test("a waiting candidate that is no longer needed is not simulated", async () => {
  const { pool, log } = poolOf(1);
  const unneeded = new AbortController();
  const runs = [1, 2].map((seed) => pool.run(planOf(seed), "a/b", unneeded.signal));
  unneeded.abort();
  await Promise.all([...runs, pool.run(planOf(3), "a/b", NEEDED)]);
  expect(log.seeds).toEqual([1, 3]);
});
