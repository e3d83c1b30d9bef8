import { z } from "zod";
import { type Labels, labelsOf } from "../../docker/labels.ts";
import { COMPILED_ROOT } from "../../docker/options.ts";
import { CHAIN, DROP_CHAIN } from "../../network/agent/rules.ts";
import type { Image } from "../containers.ts";
import { type ContainerStatus, literal, type Pod, statusOf } from "../pod.ts";
import { REMOVE_REDIRECT } from "./protocol.ts";

const LOCK_FILE = "/run/faultline-agent.lock";
/** Marks a container as Faultline's, and identifies its controller. */
const CONTROLLER_VARIABLE = "FAULTLINE_CONTROLLER";
const ATTACH_TIMEOUT_S = 60;

/** The command that the controller runs in the container. It holds the lock for as long as the agent lives. */
export const AGENT_COMMAND = [
  "flock",
  "--close",
  LOCK_FILE,
  "node",
  // In an existing pod, the agent's memory counts toward the pod's limit.
  "--max-semi-space-size=1",
  `${COMPILED_ROOT}/harness/drivers/kubernetes/agent/pod-agent-main.js`,
];

const REMOVE_CHAINS = `for tables in iptables ip6tables; do
  $tables -D INPUT -j ${CHAIN}; $tables -D OUTPUT -j ${CHAIN}
  for chain in ${CHAIN} ${DROP_CHAIN}; do $tables -F $chain; $tables -X $chain; done
done 2>/dev/null
{ ${REMOVE_REDIRECT}; } 2>/dev/null
exit 0`;

/**
 * The container's first process waits for the agent to start and to exit, and then removes Faultline's chains, so a
 * crashed agent leaves no partition either. SIGTERM means that the pod is being deleted. The rules then stay, so that a
 * partition holds until the pod is gone. The agent itself cannot be the first process, because the kubelet would write
 * all client traffic to the container's log.
 */
const SUPERVISE = `trap 'exit 143' TERM
for second in $(seq ${ATTACH_TIMEOUT_S}); do [ -e ${LOCK_FILE} ] && break; sleep 1 & wait; done
sleep 1 & wait
flock ${LOCK_FILE} true & wait
${REMOVE_CHAINS}`;

export interface AgentContainerSpec {
  readonly name: string;
  readonly image: Image;
  readonly runId: string;
  /** Capabilities in addition to those that network faults need. */
  readonly capabilities?: readonly string[];
  /** `clean` only removes the chains that an earlier agent left. */
  readonly task: "supervise" | "clean";
}

/** The container in which an agent runs, as a regular or an ephemeral container. */
export function agentContainer({
  capabilities = [],
  image,
  name,
  runId,
  task,
}: AgentContainerSpec) {
  return {
    name,
    ...image,
    command: ["sh", "-c", literal(task === "clean" ? REMOVE_CHAINS : SUPERVISE)],
    env: [{ name: CONTROLLER_VARIABLE, value: JSON.stringify(labelsOf(runId)) }],
    securityContext: {
      runAsUser: 0,
      runAsNonRoot: false,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW", ...capabilities] },
    },
  };
}

export interface AttachedAgent {
  readonly name: string;
  readonly image: Image;
  readonly controller: Labels;
  readonly state: ContainerStatus["state"];
}

/** The ephemeral containers that Faultline has added to a pod, oldest first. */
export function agentsIn(pod: Pod): readonly AttachedAgent[] {
  return pod.spec.ephemeralContainers.flatMap(({ env, image = "", imagePullPolicy = "", name }) => {
    const value = env?.find((it) => it.name === CONTROLLER_VARIABLE)?.value;
    if (value === undefined || !name.startsWith("faultline-")) return [];
    const controller = z.record(z.string(), z.string()).parse(JSON.parse(value));
    const state = statusOf(pod, name)?.state ?? {};
    return { name, image: { image, imagePullPolicy }, controller, state };
  });
}
