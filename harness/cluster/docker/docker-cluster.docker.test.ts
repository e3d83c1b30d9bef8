import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll } from "vitest";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { describeCluster } from "../cluster.contract.ts";
import { probeDockerCapabilities } from "./capabilities.ts";
import { createDockerCluster } from "./docker-cluster.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

const root = mkdtempSync(path.join(tmpdir(), "faultline-docker-"));
afterAll(() => rmSync(root, { recursive: true }));

const docker = await dockerForTests();
let clusters = 0;

const capabilities = await probeDockerCapabilities(docker.daemon, docker.image);

describeCluster({
  name: "docker",
  skip: FAULT_NAMES.filter((fault) => capabilities[fault] !== null),
  createCluster: ({ nodes, seed }) =>
    createDockerCluster({
      ...docker,
      nodes,
      seed,
      entry: "harness/node/fixtures/fixture-main.js",
      dataRoot: path.join(root, String(clusters++)),
      clock: createRealClock(),
    }),
});
