import { randomUUID } from "node:crypto";
import type Dockerode from "dockerode";
import type { NodeId } from "../../../core/ids.ts";
import type { AgentClient } from "../../network/agent/agent-client.ts";
import { startAgent } from "../agent-container.ts";
import type { Labels } from "../labels.ts";
import { SIDECAR_LABEL } from "../removal.ts";

export interface SidecarAgent extends AgentClient {
  /** Removes the agent's rules and its container. */
  remove(): Promise<void>;
}

export interface SidecarSpec {
  readonly docker: Dockerode;
  readonly image: string;
  readonly labels: Labels;
  readonly node: NodeId;
}

/**
 * Starts a sidecar agent in the network namespace of a user's container. Removing it restores that network. If the
 * namespace belongs to the host or another container, the agent must not join it, and only marks the container for the reaper.
 */
export async function startSidecarAgent(
  container: string,
  { docker, image, joinsNetwork, labels, node }: SidecarSpec & { readonly joinsNetwork: boolean },
): Promise<SidecarAgent> {
  const { agent, remove } = await startAgent(docker, `faultline-beside-${randomUUID()}`, node, {
    Image: image,
    Labels: { ...labels, [SIDECAR_LABEL]: container },
    HostConfig: { NetworkMode: joinsNetwork ? `container:${container}` : "none" },
  });
  return {
    ...agent,
    async remove() {
      agent.close();
      await agent.ended;
      await remove();
    },
  };
}
