import { test } from "vitest";
import { twoPhaseCommit } from "../../../systems-under-test/transactions/two-phase-commit/system.ts";
import { openDockerDriver } from "../../drivers/docker/docker-driver.ts";
import { expectBlockingReported } from "../testing/blocked-bank.ts";

test("on docker, transfers stay atomic when coordinators are killed, and blocking is reported", async () => {
  await expectBlockingReported("docker", await openDockerDriver(twoPhaseCommit, {}, () => {}));
});
