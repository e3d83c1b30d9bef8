import { BYZANTINE, type ByzantineTarget } from "../../cluster/common/byzantine-nodes.ts";
import { PROCESS_FAULTS } from "../../cluster/common/process-faults.ts";
import {
  type FaultHandler,
  type FaultTable,
  PARTITION,
  type PartitionedLinks,
} from "../../cluster/fault-table.ts";
import { serverDiskFaults } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import { TRAFFIC_FAULTS } from "../network/traffic-faults.ts";
import type { PodNode } from "./owned/pod-node.ts";
import type { PodNetwork, TrafficFault } from "./pod-network.ts";
import type { WorkloadNode } from "./workloads/workload-node.ts";

interface PodMember<Node> {
  readonly id: NodeId;
  readonly node: Node;
  readonly network: PodNetwork;
}

export type OwnedMember = PodMember<PodNode> & ByzantineTarget;

const NO_CGROUP = "it needs the container's cgroup, which only the kubelet can change";
const NO_DISK = "it needs a block device of its own, and a pod has only a folder; use --on docker";

/** The faults of pods that Faultline creates. */
export const OWNED_FAULTS: FaultTable<OwnedMember, PartitionedLinks> = {
  ...PROCESS_FAULTS,
  partition: PARTITION,
  packet: onPodNetwork("packet"),
  bandwidth: onPodNetwork("bandwidth"),
  reset: onPodNetwork("reset"),
  byzantine: BYZANTINE,
  clog: TRAFFIC_FAULTS.clog,
  freeze: `${NO_CGROUP}; use pause`,
  cpu: `${NO_CGROUP}; use --on docker`,
  memory: `${NO_CGROUP}; use --on docker`,
  clock: "the Kubernetes driver cannot skew the clock of a pod; use --on docker",
  upgrade: "the Kubernetes driver runs one version of a server; use --on docker",
  "power-loss": NO_DISK,
  corruption: NO_DISK,
  "disk-full": NO_DISK,
  ...serverDiskFaults("the Kubernetes driver has no disk faults; use --on docker"),
};

/** Never 0: a forced deletion lets a StatefulSet start the replacement while the old pod still runs. */
const GRACE_MS = { kill: 1_000, terminate: 10_000 };

/** The faults of the pods of an existing workload. */
export const WORKLOAD_FAULTS: FaultTable<PodMember<WorkloadNode>, PartitionedLinks, "deletion"> = {
  partition: PARTITION,
  packet: onPodNetwork("packet"),
  kill: { needs: ["deletion"], inject: ({ node }) => node.delete(GRACE_MS.kill / 1_000) },
  terminate: {
    needs: ["deletion"],
    inject: ({ node }, { graceMs = GRACE_MS.terminate }) => node.delete(Math.ceil(graceMs / 1_000)),
  },
  pause: "the first process of an existing pod ignores SIGSTOP from inside the pod",
  otherwise:
    "the pods of an existing workload get only partitions, packet faults and deletion (kill, terminate)",
};

function onPodNetwork(kind: TrafficFault["kind"]): FaultHandler<PodMember<unknown>, TrafficFault> {
  return {
    inject: ({ id, network }, fault) => network.inject(id, fault),
    heal: ({ id, network }) => network.heal(id, kind),
  };
}
