import { expect, test } from "vitest";
import { defineWorkload } from "./define-workload.ts";

test("no two requests that check recovery get the same count, or one of the workload's own", () => {
  const id = (_, count) => count;
  const workload = defineWorkload({ name: "wallet", requests: { deposit: id, pay: id } });
  const counts = [0, 1, 2].flatMap((client) =>
    [0, 1, 2, 3].flatMap((attempt) =>
      workload
        .requiredOperations(client, { concurrency: 3, seed: 1 }, attempt)
        .map(({ value }) => value),
    ),
  );
  expect(new Set(counts).size).toBe(24);
  expect(Math.min(...counts)).toBeGreaterThan(1_000_000);
});
