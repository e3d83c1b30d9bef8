import { expect, test } from "vitest";
import { createRealClock } from "../../core/time/real-clock.ts";
import { withinSeedLimit } from "./seed-limit.ts";

test("the limit waits for the setup, and then names the activity and the option", async () => {
  const setup = Array(5).fill({ text: "setting up", isSetup: true });
  const worker = { activity: () => setup.pop() ?? { text: "starting api1", isSetup: false } };
  const run = withinSeedLimit(new Promise(() => {}), worker, createRealClock(), 1);
  await expect(run).rejects.toThrow(/still starting api1 after 0.001 s .*--seed-timeout/);
});
