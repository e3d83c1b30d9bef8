import { test } from "vitest";
import { openSimDriver } from "../drivers/sim.ts";
import { expectBlockingReported } from "../testing/blocked-bank.ts";

test("on sim, transfers stay atomic when coordinators are killed, and blocking is reported", async () => {
  await expectBlockingReported("sim", openSimDriver());
});
