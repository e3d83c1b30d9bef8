import { test } from "vitest";
import { pbftKv } from "../../../systems-under-test/consensus/pbft-kv/system.ts";
import { openDockerDriver } from "../../drivers/docker/docker-driver.ts";
import { expectByzantineTolerated } from "../testing/byzantine-run.ts";

test("in containers, the history stays linearizable with a Byzantine node", async () => {
  const driver = await openDockerDriver(pbftKv, {}, () => {});
  await expectByzantineTolerated(driver, { on: "docker", timeLimit: 12 });
});
