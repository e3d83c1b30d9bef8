import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MODEL_VERSION } from "../../simulator/stepper/stepped-roles.ts";
import { steppedProject } from "./testing/stepped-project.ts";

/** Never edit a hash. If stored plans now give other runs, raise MODEL_VERSION, and add its hash. */
const HASHES = { 2: "59d6b9dafe1482c7", 3: "9e116e98556bd654", 4: "4d78341ba33a4d84" };

async function replayed(change = () => {}) {
  const { cwd, faultline, read } = steppedProject("bare");
  const plan = JSON.parse(read("bare-plan.json"));
  change(plan.stepper);
  writeFileSync(join(cwd, "plan.json"), JSON.stringify(plan));
  const { exitCode, stderr, stdout } = await faultline("replay", "plan.json", "--json");
  return { ...JSON.parse(stdout || "{}"), exitCode, stderr };
}

const onX64 = test.runIf(process.arch === "x64");

onX64("a stored plan has the hash of this version of the model", async () => {
  const { hash, stderr } = await replayed();
  expect(hash, stderr).toBe(HASHES[MODEL_VERSION]);
});

onX64.each([
  ["kernel", { preemptionOdds: 1 }],
  ["network", { fastestUs: 51 }],
  ["powerLoss", { styles: ["by file"], fileStyles: ["everything"] }],
])("a replay follows the plan's policy for %s", async (part, values) => {
  const { hash, stderr } = await replayed(({ policy }) => Object.assign(policy[part], values));
  expect(hash, stderr).toMatch(/^\w{16}$/);
  expect(hash).not.toBe(HASHES[MODEL_VERSION]);
});

onX64("an impossible policy is refused by its name", async () => {
  const { exitCode, stderr } = await replayed(({ policy }) =>
    Object.assign(policy.kernel, { callOdds: 0 }),
  );
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining("callOdds")]);
});
