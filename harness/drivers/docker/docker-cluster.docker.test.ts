import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll } from "vitest";
import { describeCluster } from "../../cluster/cluster.contract.ts";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { probeDocker } from "./capabilities.ts";
import { createDockerCluster } from "./docker-cluster.ts";
import { DOCKER_FAULTS } from "./docker-faults.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

const root = mkdtempSync(path.join(tmpdir(), "faultline-docker-"));
afterAll(() => rmSync(root, { recursive: true }));

const docker = await dockerForTests();
let clusters = 0;

const unmet = await probeDocker(docker.daemon, docker.image);
const capabilities = capabilitiesOf(DOCKER_FAULTS, { ...unmet, server: "only for servers" });

describeCluster({
  name: "docker",
  capabilities,
  createCluster: ({ nodes, seed }) =>
    createDockerCluster({
      ...docker,
      capabilities,
      nodes,
      seed,
      entry: "harness/node/fixtures/fixture-main.js",
      dataRoot: path.join(root, String(clusters++)),
      clock: createRealClock(),
    }),
});
