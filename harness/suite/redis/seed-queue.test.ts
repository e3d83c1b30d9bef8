import { expect, test } from "vitest";
import { manualClock } from "../../core/testing/manual-clock.ts";
import { SeedProcessor } from "./seed-processor.ts";
import { awaitWorkers, seedWorkerName } from "./seed-queue.ts";

/** Waits for the workers, which are a function of the current second. */
async function waitFor(workersAt) {
  const clock = manualClock();
  const said = [];
  const queue = { getWorkers: () => workersAt(clock.now() / 1e9) };
  let result = null;
  void awaitWorkers(
    queue,
    { clock, printStatus: (it) => said.push(it) },
    new AbortController().signal,
  )
    .catch(({ message }) => message)
    .then((it) => {
      result = it;
    });
  for (let turns = 0; result === null && turns < 1_000; turns++) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.advance(1_000);
  }
  return { result, said };
}

test("a hunt waits for workers, and counts their processes", async () => {
  const workers = [4, 16].map((count) => ({ rawname: `bull:q:w:${seedWorkerName(count)}` }));
  const { result, said } = await waitFor(async (second) => (second < 30 ? [] : workers));
  expect(result).toBe(20);
  expect(said).toHaveLength(1);
});

test("a hunt fails after a minute without a worker, or without Redis", async () => {
  expect((await waitFor(async () => [])).result).toBe("No workers are connected after 60 s");
  expect((await waitFor(() => new Promise(() => {}))).result).toMatch(/^Cannot reach Redis/);
});

test("a worker refuses the seeds of another version of Faultline", async () => {
  const job = { hunt: "h", plan: { versions: { faultline: "0.0.1" } } };
  const { error } = await new SeedProcessor(manualClock(), () => {}).run(job);
  expect(error).toMatchObject({ exitCode: 255, message: expect.stringContaining("has 0.0.1") });
});
