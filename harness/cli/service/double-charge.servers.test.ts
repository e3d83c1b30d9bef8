import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";
import { addPackage, TIMEOUT_MS, tutorial, useProject } from "./testing/simulation-tutorial.ts";

useProject();

test("the README's example finds a double charge, and the fix passes", {
  timeout: TIMEOUT_MS,
}, async () => {
  for (const name of ["bullmq", "ioredis", "stripe"]) addPackage(name);
  const shop = tutorial("find-a-double-charge.md", "shop");
  const configuration = shop.read("faultline.config.ts");
  expect(readFileSync(join(packageRoot(), "README.md"), "utf8")).toContain(configuration);
  expect(configuration.split("\n").length).toBeLessThanOrEqual(25);
  expect((await shop.find("--no-shrink")).fingerprint).toBe("tasks/duplicate-effect");
  await shop.expectFixed();
});
