import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { raftKv } from "../../../systems-under-test/consensus/raft-kv/system.ts";
import { HUNT_OPTIONS } from "../../options/hunt-options.ts";
import { parseOptions } from "../../options/parse-options.ts";
import { huntFlagsOf } from "../hunt-request.ts";
import { saveRun } from "../save-run.ts";
import { huntPlans } from "./hunt-plan.ts";
import { saveAndShrink } from "./search-seeds.ts";

test.each([
  ["tasks/lost-task", "--check-determinism"],
  ["nodes/crash: RangeError: Maximum call stack size exceeded at a.js:1", "deep recursion"],
])("if %s does not repeat, the hint is %s", async (group, words) => {
  const out = mkdtempSync(join(tmpdir(), "faultline-repeat-"));
  const options = parseOptions(HUNT_OPTIONS, { runTime: 1, out });
  const flags = huntFlagsOf(options, { system: raftKv });
  const find = { group, plan: huntPlans(flags, new Date())(1), run: { hash: "another" } };
  await expect(saveAndShrink(find, flags, null, {})).rejects.toMatchObject({
    message: expect.stringContaining("Seed 1 is not deterministic"),
    hint: expect.stringContaining(words),
  });
});

test("a violation that is gone in a run with the same hash is not reported", async () => {
  const out = mkdtempSync(join(tmpdir(), "faultline-repeat-"));
  const flags = huntFlagsOf(parseOptions(HUNT_OPTIONS, { runTime: 1, out }), { system: raftKv });
  const plan = huntPlans(flags, new Date())(1);
  const { hash } = await saveRun(plan, out, flags.subject, false);
  const find = { group: "set-full/duplicated-element", plan, run: { hash } };
  await expect(saveAndShrink(find, flags, null, {})).rejects.toThrow(
    "did not occur in a second run",
  );
});
