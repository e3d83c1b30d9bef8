import { expect, test } from "vitest";
import { simulateBuiltIn } from "../../run/testing/built-in.ts";
import { BASE_PLAN } from "../testing/base-plan.ts";
import { startHuntWorker } from "./hunt-worker.ts";

const planOf = (seed: number) => ({
  ...BASE_PLAN,
  seed,
  noiseSeed: seed,
  timeLimitMs: 500,
  recoveryMs: 0,
});

test("plans sent together are simulated in order, and each gets its own result", async () => {
  const worker = startHuntWorker();
  const runs = await Promise.all([1, 2, 3].map((seed) => worker.run(planOf(seed))));
  worker.stop();
  const hashes = [];
  for (const seed of [1, 2, 3]) hashes.push((await simulateBuiltIn(planOf(seed))).hash);
  expect(new Set(hashes).size).toBe(3);
  expect(runs.map(({ hash }) => hash)).toEqual(hashes);
});

test("stopping a worker rejects its pending runs and any later ones", async () => {
  const worker = startHuntWorker();
  const runs = [1, 2].map((seed) => worker.run(planOf(seed)));
  worker.stop();
  const ends = await Promise.allSettled(runs);
  expect(ends.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  await expect(worker.run(planOf(3))).rejects.toThrow();
});
