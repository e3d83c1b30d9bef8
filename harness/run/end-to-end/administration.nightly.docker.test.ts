import { test } from "vitest";
import { raftKv } from "../../../systems-under-test/consensus/raft-kv/system.ts";
import { quorumKv } from "../../../systems-under-test/replication/quorum-kv/system.ts";
import { openDockerDriver } from "../../drivers/docker/docker-driver.ts";
import { expectAdminOperations } from "../testing/admin-operations.ts";

test.each([
  { system: raftKv },
  {
    system: quorumKv,
    nemesis: "membership",
    set: ["initial-members=3", "value=g-set"],
  },
])(
  "in containers, the membership of $system.name changes and is restored",
  async ({ system, ...request }) => {
    const driver = await openDockerDriver(system, {}, () => {});
    // On a busy machine, requests to containers take seconds, and admin operations that time out are skipped.
    await expectAdminOperations(driver, {
      ...request,
      system: system.name,
      on: "docker",
      timeLimit: 20,
    });
  },
);
