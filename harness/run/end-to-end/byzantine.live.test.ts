import { test } from "vitest";
import { pbftKv } from "../../../systems-under-test/consensus/pbft-kv/system.ts";
import { openLocalDriver } from "../../drivers/local/local-driver.ts";
import { expectByzantineTolerated } from "../testing/byzantine-run.ts";

test("on child processes, the history stays linearizable with a Byzantine node", async () => {
  await expectByzantineTolerated(await openLocalDriver(pbftKv, {}), { timeLimit: 6 });
});
