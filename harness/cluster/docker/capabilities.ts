import type Dockerode from "dockerode";
import { z } from "zod";
import type { Capabilities } from "../cluster.ts";
import type { AgentCapabilities } from "../network/agent/protocol.ts";
import { trafficCapabilities } from "../network/traffic-capabilities.ts";
import { startAgent } from "./agent-container.ts";
import { reportsRootless } from "./daemon-facts.ts";
import { dockerRequest } from "./docker-request.ts";
import { labelsOf } from "./labels.ts";
import type { StorageCapabilities } from "./storage/node-disk.ts";
import { probeStorage } from "./storage/probe-storage.ts";
import { inTrialRun } from "./trial-run.ts";

/**
 * Finds out which faults this Docker daemon and its kernel support. Each mechanism is tried in temporary containers,
 * and nothing is inferred from version numbers.
 * @param image the image that nodes run.
 * @throws HarnessError if the daemon cannot run the probe containers.
 */
export function probeDockerCapabilities(
  daemon: { readonly docker: Dockerode },
  image: string,
): Promise<Capabilities> {
  return inTrialRun(async (runId) => {
    const network = probeNetwork(daemon.docker, image, runId);
    const storage = probeStorage(daemon, image, runId);
    // Wait for both, so that a failed probe cannot exit the process before the other has cleaned up.
    await Promise.allSettled([network, storage]);
    return dockerCapabilitiesOf(await network, await storage, await findLimits(daemon.docker));
  });
}

/** Derives the support for each fault from the probe results. */
export function dockerCapabilitiesOf(
  network: AgentCapabilities,
  storage: StorageCapabilities,
  limits: Limits,
): Capabilities {
  return {
    ...trafficCapabilities(network),
    clog: "use a partition instead, which has the same effect on TCP: data is buffered and retransmitted",
    // These three need only a Docker daemon.
    kill: null,
    terminate: null,
    pause: null,
    freeze: limits.freezer ? null : "rootless Docker needs cgroups v2 to pause containers",
    "power-loss": storage.powerLoss,
    "disk-full": storage.diskFull,
    corruption: storage.corruption,
    "crash-point": storage.powerLoss,
    "disk-error": null,
    "disk-slow": null,
    "stale-chunk": storage.corruption,
    cpu: limits.cpu ? null : "the Docker host's kernel does not support CPU quotas (CpuCfsQuota)",
    memory: limits.memory
      ? null
      : "the Docker host's kernel does not support memory limits (MemoryLimit)",
    membership: null,
    "hand-over": null,
    compaction: null,
    defragmentation: null,
    upgrade: null,
    byzantine: null,
    clock: network.libfaketime === null ? "libfaketime is not in the image" : null,
  };
}

interface Limits {
  /** Whether the daemon can pause containers. */
  readonly freezer: boolean;
  readonly cpu: boolean;
  readonly memory: boolean;
}

const infoSchema = z.looseObject({
  CgroupDriver: z.string().default(""),
  CgroupVersion: z.string().default("2"),
  SecurityOptions: z.array(z.string()).nullish(),
  CpuCfsQuota: z.boolean().default(false),
  MemoryLimit: z.boolean().default(false),
});

async function findLimits(docker: Dockerode): Promise<Limits> {
  const info = infoSchema.parse(await dockerRequest("report its configuration", docker.info()));
  const isRootless = reportsRootless(info.SecurityOptions);
  // Only root can use cgroups, unless cgroups v2 delegates some of them.
  const freezer = !isRootless || (info.CgroupVersion === "2" && info.CgroupDriver !== "none");
  return { cpu: info.CpuCfsQuota, memory: info.MemoryLimit, freezer };
}

/** Runs a network agent once, in its own network namespace and with the same privileges as in a run. */
async function probeNetwork(
  docker: Dockerode,
  image: string,
  runId: string,
): Promise<AgentCapabilities> {
  const name = `faultline-${runId}-network`;
  const { agent, remove } = await startAgent(docker, name, "a probe container", {
    Image: image,
    Labels: labelsOf(runId),
    HostConfig: { NetworkMode: "none" },
  });
  try {
    return await agent.capabilities();
  } finally {
    await remove();
  }
}
