import { test } from "vitest";
import { twoPhaseCommit } from "../../../systems-under-test/transactions/two-phase-commit/system.ts";
import { openLocalDriver } from "../../drivers/local/local-driver.ts";
import { expectBlockingReported } from "../testing/blocked-bank.ts";

test("on local, transfers stay atomic when coordinators are killed, and blocking is reported", async () => {
  await expectBlockingReported("local", await openLocalDriver(twoPhaseCommit, {}));
});
