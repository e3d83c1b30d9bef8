import { test } from "vitest";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { openSimDriver } from "../../drivers/sim-driver.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import { expectBlockingReported } from "../testing/blocked-bank.ts";

test("on sim, transfers stay atomic when coordinators are killed, and blocking is reported", async () => {
  await expectBlockingReported(
    "sim",
    await openSimDriver(builtInOrGiven({ args: [], system: "two-phase-commit" }, SYSTEMS)),
  );
});
