import { test } from "vitest";
import { dockerForTests } from "../../drivers/docker/testing/docker-for-tests.ts";
import { withServiceImage } from "./testing/own-project.ts";
import { expectStaleRead, files, storeProject, wrongInContainers } from "./testing/stale-store.ts";

test("a store with stale replicas in containers: a partition, and a report that explains the stale read", async () => {
  const own = storeProject();
  const [dockerfile = "", server = ""] = ["Dockerfile", "server.mjs"].map((it) => files.get(it));
  const docker = await dockerForTests();
  await withServiceImage(docker, "my-kv:dev", { dockerfile, server }, async () => {
    await expectStaleRead(own, wrongInContainers, "docker");
  });
});
