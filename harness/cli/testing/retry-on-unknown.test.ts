import { expect, test } from "vitest";
import { retryOnUnknown } from "./retry-on-unknown.ts";

test.each([
  ["VALID is not retried", [0, 0], 1],
  ["INVALID is not retried", [1, 0], 1],
  ["a harness error is not retried", [255, 0], 1],
  ["a run killed by a signal is not retried", [undefined, 0], 1],
  ["UNKNOWN is retried until there is another result", [2, 1, 0], 2],
  ["UNKNOWN is returned after three attempts", [2, 2, 2, 0], 3],
])("%s", async (_, codes, attempt) => {
  const result = await retryOnUnknown(async (nth) => ({ attempt: nth, exitCode: codes[nth - 1] }));
  expect(result).toEqual({ attempt, exitCode: codes[attempt - 1] });
});
