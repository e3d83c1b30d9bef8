import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { ALL_CAPABILITIES } from "../plan/plan.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";

async function writesOf(plan) {
  const { history } = await simulateBuiltIn(plan);
  const during = history.ops.filter(({ time, type }) => type === "invoke" && time < 15e9);
  return during.filter(({ f }) => f !== "read").length;
}

test("slow clients write between frequent faults, and a stored plan keeps its reads", async () => {
  const load = { rate: 10, faults: "pause:target=one", faultInterval: 1, timeLimit: 20 };
  const cluster = { system: "raft-kv", on: "sim", nodeCount: 3, json: false };
  const flags = parseRunFlags({ ...RUN_DEFAULTS, ...cluster, ...load });
  const plan = builtInPlan(flags, 116, new Date(0), ALL_CAPABILITIES);
  expect(await writesOf(plan)).toBeGreaterThan(15);
  expect(await writesOf({ ...plan, readsAfterHeal: undefined })).toBeLessThan(6);
});
