import type { NodeFault } from "../../core/faults/fault-types.ts";
import {
  ADMINISTRATIVE_FAULTS,
  type FaultName,
  serverDiskFaults,
} from "../../core/faults/faults.ts";
import type { Capabilities, NodeFaults, Processes } from "../cluster.ts";
import { capabilitiesOf, unable } from "../existing/unsupported.ts";
import type { TrafficNodeFault } from "../network/traffic-faults.ts";
import type { PodNetwork } from "./pod-network.ts";

const NO_DISK = "it needs a block device of its own, and a pod has only a folder; use --on docker";
const NO_CGROUP = "it needs the container's cgroup, which only the kubelet can change";

/** The faults for pods that Faultline creates. */
export const OWNED_CAPABILITIES: Capabilities = {
  ...capabilitiesOf(
    [
      ...(["partition", "packet", "bandwidth", "reset", "kill", "terminate", "pause"] as const),
      ...ADMINISTRATIVE_FAULTS,
    ],
    NO_DISK,
  ),
  ...serverDiskFaults("the Kubernetes driver has no disk faults; use --on docker"),
  clog: "use a partition instead, which has the same effect on TCP: data is buffered and retransmitted",
  freeze: `${NO_CGROUP}; use pause`,
  cpu: `${NO_CGROUP}; use --on docker`,
  memory: `${NO_CGROUP}; use --on docker`,
  clock: "the Kubernetes driver cannot skew the clock of a pod; use --on docker",
  upgrade: "the Kubernetes driver runs one version of a server; use --on docker",
};

/** The faults for the pods of an existing workload. @param whyNoDeletion why its pods cannot be deleted, or null. */
export function workloadCapabilities(whyNoDeletion: string | null): Capabilities {
  return {
    ...capabilitiesOf(
      ["partition", "packet", ...ADMINISTRATIVE_FAULTS],
      "the pods of an existing workload get only partitions, packet faults and deletion (kill, terminate)",
    ),
    pause: "the first process of an existing pod ignores SIGSTOP from inside the pod",
    kill: whyNoDeletion,
    terminate: whyNoDeletion,
  };
}

/** The process faults that no pod supports. Each rejects with its reason. */
export function refusedProcessFaults(
  capabilities: Capabilities,
): Omit<Processes, "kill" | "restart" | "state" | "terminate"> {
  const refuse = (fault: FaultName) => () => unable(capabilities[fault] ?? fault);
  return {
    losePower: refuse("power-loss"),
    corrupt: refuse("corruption"),
    isCorrupted: () => false,
    pause: refuse("pause"),
    resume: refuse("pause"),
    freeze: refuse("freeze"),
    thaw: refuse("freeze"),
  };
}

/** Passes the supported traffic faults to `network`, and rejects all others. */
export function nodeFaultsOf(network: PodNetwork, capabilities: Capabilities): NodeFaults {
  const isSupported = (kind: NodeFault["kind"]): kind is TrafficNodeFault["kind"] =>
    kind !== "byzantine" && capabilities[kind] === null;
  const refuse = (kind: NodeFault["kind"]) => unable(capabilities[kind] ?? kind);
  return {
    inject: (node, nodeFault) =>
      isSupported(nodeFault.kind)
        ? network.inject(node, nodeFault as TrafficNodeFault)
        : refuse(nodeFault.kind),
    heal: (node, kind) => (isSupported(kind) ? network.heal(node, kind) : refuse(kind)),
  };
}
