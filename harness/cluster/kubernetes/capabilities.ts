import {
  ADMINISTRATIVE_FAULTS,
  type FaultName,
  serverDiskFaults,
} from "../../core/faults/faults.ts";
import type { Capabilities, Disturbance, Disturbances, Processes } from "../cluster.ts";
import { capabilitiesOf, unable } from "../existing/unsupported.ts";
import type { TrafficDisturbance } from "../network/traffic-disturbances.ts";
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
    isDamaged: () => false,
    pause: refuse("pause"),
    resume: refuse("pause"),
    freeze: refuse("freeze"),
    thaw: refuse("freeze"),
  };
}

/** Passes the supported traffic faults to `network`, and rejects all others. */
export function disturbancesOf(network: PodNetwork, capabilities: Capabilities): Disturbances {
  const isSupported = (kind: Disturbance["kind"]): kind is TrafficDisturbance["kind"] =>
    kind !== "byzantine" && capabilities[kind] === null;
  const refuse = (kind: Disturbance["kind"]) => unable(capabilities[kind] ?? kind);
  return {
    impose: (node, disturbance) =>
      isSupported(disturbance.kind)
        ? network.impose(node, disturbance as TrafficDisturbance)
        : refuse(disturbance.kind),
    lift: (node, kind) => (isSupported(kind) ? network.lift(node, kind) : refuse(kind)),
  };
}
