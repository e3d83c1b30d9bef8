import { expect, it } from "vitest";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { probeDocker } from "./capabilities.ts";
import { DOCKER_FAULTS } from "./docker-faults.ts";
import { RUN_LABEL } from "./labels.ts";
import { dockerForTests } from "./testing/docker-for-tests.ts";

it("finds out which faults Docker supports, and leaves no container behind", async () => {
  const { daemon, image } = await dockerForTests();
  const startedMs = performance.now();
  const capabilities = capabilitiesOf(DOCKER_FAULTS, await probeDocker(daemon, image));
  if (process.env.FAULTLINE_FIGURES)
    console.info("probing took ms", Math.round(performance.now() - startedMs), capabilities);
  // These faults work on every machine that can run a pod.
  expect(capabilities).toMatchObject({ partition: null, reset: null, packet: null });
  const own = `${RUN_LABEL}=probe-${process.pid}`;
  const containers = await daemon.docker.listContainers({ all: true });
  const left = containers.filter(({ Labels }) =>
    `${RUN_LABEL}=${Labels[RUN_LABEL]}`.startsWith(own),
  );
  expect(left).toEqual([]);
});
