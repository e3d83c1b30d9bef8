import type Dockerode from "dockerode";
import { type AgentClient, connectAgent } from "../network/agent/agent-client.ts";
import { type HelperContainer, startHelper } from "./helper-container.ts";

const PRIVILEGES: Dockerode.HostConfig = {
  CapDrop: ["ALL"],
  CapAdd: ["NET_ADMIN", "NET_RAW"],
  SecurityOpt: ["no-new-privileges"],
  ReadonlyRootfs: true,
  // iptables needs a writable folder for its lock file.
  Tmpfs: { "/run": "", "/tmp": "" },
  LogConfig: { Type: "none", Config: {} },
};

export interface AgentContainer extends HelperContainer {
  readonly agent: AgentClient;
}

/**
 * Starts a network agent in its own container. The agent manages the rules of that container's network namespace.
 * @param node the node that the agent belongs to, for error messages.
 * @throws HarnessError if Docker fails to start the container.
 */
export async function startAgent(
  docker: Dockerode,
  name: string,
  node: string,
  { HostConfig, ...creation }: Dockerode.ContainerCreateOptions,
): Promise<AgentContainer> {
  const program = "harness/drivers/network/agent/agent-main.js";
  const helper = await startHelper(docker, name, [program], {
    ...creation,
    HostConfig: { ...PRIVILEGES, ...HostConfig },
  });
  return { ...helper, agent: connectAgent(helper.streams, { node }) };
}
