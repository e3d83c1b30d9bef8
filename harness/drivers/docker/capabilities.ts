import type Dockerode from "dockerode";
import { z } from "zod";
import type { UnmetNeeds } from "../../cluster/fault-table.ts";
import type { AgentCapabilities } from "../network/agent/protocol.ts";
import { unmetTrafficNeeds } from "../network/traffic-faults.ts";
import { startAgent } from "./agent-container.ts";
import { reportsRootless } from "./daemon-facts.ts";
import type { DockerNeed } from "./docker-faults.ts";
import { dockerRequest } from "./docker-request.ts";
import { labelsOf } from "./labels.ts";
import { probeStorage } from "./storage/probe-storage.ts";
import { inTrialRun } from "./trial-run.ts";

/**
 * Finds out what this Docker daemon and its kernel lack for faults. Each mechanism is tried in temporary containers,
 * and nothing is inferred from version numbers.
 * @param image the image that nodes run.
 * @throws HarnessError if the daemon cannot run the probe containers.
 */
export function probeDocker(
  daemon: { readonly docker: Dockerode },
  image: string,
): Promise<UnmetNeeds<DockerNeed>> {
  return inTrialRun(daemon, async (runId) => {
    const network = probeNetwork(daemon.docker, image, runId);
    const storage = probeStorage(daemon, image, runId);
    // Wait for both, so that a failed probe cannot exit the process before the other has cleaned up.
    await Promise.allSettled([network, storage]);
    const agent = await network;
    const clock = agent.libfaketime === null ? "libfaketime is not in the image" : null;
    return {
      ...unmetTrafficNeeds(agent),
      clock,
      ...(await storage),
      ...(await probeLimits(daemon.docker)),
    };
  });
}

const infoSchema = z.looseObject({
  CgroupDriver: z.string().default(""),
  CgroupVersion: z.string().default("2"),
  SecurityOptions: z.array(z.string()).nullish(),
  CpuCfsQuota: z.boolean().default(false),
  MemoryLimit: z.boolean().default(false),
});

async function probeLimits(docker: Dockerode): Promise<UnmetNeeds<DockerNeed>> {
  const info = infoSchema.parse(await dockerRequest("report its configuration", docker.info()));
  const isRootless = reportsRootless(info.SecurityOptions);
  // Only root can use cgroups, unless cgroups v2 delegates some of them.
  const freezer = !isRootless || (info.CgroupVersion === "2" && info.CgroupDriver !== "none");
  const lacks = "the Docker host's kernel does not support";
  return {
    freezer: freezer ? null : "rootless Docker needs cgroups v2 to pause containers",
    cpu: info.CpuCfsQuota ? null : `${lacks} CPU quotas (CpuCfsQuota)`,
    memory: info.MemoryLimit ? null : `${lacks} memory limits (MemoryLimit)`,
  };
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
