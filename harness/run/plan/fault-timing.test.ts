import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { builtInPlan } from "../testing/built-in.ts";
import { ALL_CAPABILITIES } from "./plan.ts";

const planned = (more) =>
  builtInPlan(
    parseRunFlags({ bin: "./node", json: false, nemesis: "partition", ...more }),
    1,
    new Date(0),
    ALL_CAPABILITIES,
  );

test("tutorial: by default, faults follow scenarios and the run ends with a recovery period", () => {
  const plan = planned({ timeLimit: 20 });
  expect(plan).toMatchObject({ scenes: true, recoveryMs: 3_000 });
  expect(plan.flipFlops).toBeUndefined();
});

test.each([
  [5, ["one", "minority-third", "halves", "majorities-ring"]],
  [2, ["one"]],
])(
  "with --flip-flop, faults are random until the end, with Jepsen's partitions for %i nodes",
  (nodeCount, partition) => {
    const plan = planned({ timeLimit: 20, nodeCount, flipFlop: true });
    expect(plan).toMatchObject({ flipFlops: true, recoveryMs: 0, faultTargets: { partition } });
    expect(plan.scenes).toBeUndefined();
    expect(plan.reproduce).toContain("--flip-flop");
  },
);
