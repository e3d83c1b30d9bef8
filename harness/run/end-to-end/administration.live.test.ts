import { test } from "vitest";
import { raftKv } from "../../../systems-under-test/consensus/raft-kv/system.ts";
import { openLocalDriver } from "../../drivers/local/local-driver.ts";
import { expectAdminOperations } from "../testing/admin-operations.ts";

test("on child processes, the membership changes and is restored", async () => {
  const driver = await openLocalDriver(raftKv, {});
  await expectAdminOperations(driver, { system: "raft-kv", timeLimit: 6 });
});
