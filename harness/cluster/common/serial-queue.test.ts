import { expect, test } from "vitest";
import { HarnessError } from "../../core/errors.ts";
import { NodeStartError, restartAndVerify } from "./serial-queue.ts";

const restartThatThrows = (error) =>
  restartAndVerify(
    null,
    () => Promise.reject(error),
    () => ({}),
  );

test("only a failure of the node itself counts as its failed start", async () => {
  expect(await restartThatThrows(new NodeStartError("n1 exited"))).toEqual({
    holds: false,
    evidence: { error: "n1 exited" },
  });
  await expect(restartThatThrows(new HarnessError("cannot mount"))).rejects.toThrow("cannot mount");
});
