import { expect, test } from "vitest";
import { BASE_PLAN } from "../testing/base-plan.ts";
import { commandToReplay } from "./command-to-replay.ts";

test.each([
  ["docker", /plan\.json --on docker$/],
  ["local", /plan\.json --on local$/],
  ["sim", /plan\.json$/],
])("a run on %s is replayed on the same driver", (driver, end) => {
  expect(commandToReplay({ ...BASE_PLAN, driver }, "results")).toMatch(end);
});
