import { test } from "vitest";
import { raftKv } from "../../../systems-under-test/consensus/raft-kv/system.ts";
import { openLocalDriver } from "../../drivers/local/local-driver.ts";
import { expectAdminOperations } from "../testing/admin-operations.ts";

test("on child processes, the membership changes and is restored", async () => {
  const driver = await openLocalDriver(raftKv, {});
  // On a busy machine, one attempt can take 3 s to time out.
  await expectAdminOperations(driver, { system: "raft-kv", timeLimit: 15 });
});
