import { HarnessError } from "../../core/errors.ts";
import { FAULT_NAMES, type FaultName, serverDiskFaults } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { SimNetwork } from "../../simulator/programs/sim-network.ts";
import type { SimNode } from "../../simulator/programs/sim-node.ts";
import type { Capabilities, NodeFault, NodeFaults, Verification } from "../cluster.ts";

export interface SimNodeFaultsOptions {
  readonly member: (id: NodeId) => SimNode;
  readonly network: SimNetwork;
}

const UNSUPPORTED: Partial<Record<FaultName, string>> = {
  freeze: "simulated nodes have no container; use pause, which has the same effect",
  bandwidth: "simulated links have unlimited bandwidth; use packet to delay messages",
  reset: "simulated messages do not use connections",
  cpu: "simulated handlers take no time",
  memory: "simulated nodes share the memory of this process",
  upgrade: "a simulated program has only one version",
  ...serverDiskFaults(
    "needs a server in a container; simulated disks have power-loss, disk-full and corruption",
  ),
};

/** The faults that the simulator supports, which are the same on every machine. */
export const SIM_CAPABILITIES = Object.fromEntries(
  FAULT_NAMES.map((fault) => [fault, UNSUPPORTED[fault] ?? null]),
) as Capabilities;

export function simNodeFaults(options: SimNodeFaultsOptions): NodeFaults {
  return {
    inject: async (id, nodeFault) => inject(options, id, nodeFault),
    heal: async (id, kind) => heal(options, id, kind),
  };
}

function inject(
  { member, network }: SimNodeFaultsOptions,
  id: NodeId,
  nodeFault: NodeFault,
): Verification {
  switch (nodeFault.kind) {
    case "packet":
      network.shape(id, nodeFault.conditions);
      return { holds: true, evidence: { ...nodeFault.conditions } };
    case "clock": {
      const { offsetMs, driftPpm } = nodeFault;
      const beforeMs = member(id).clock.realtime();
      member(id).clock.skew(offsetMs, driftPpm);
      return {
        holds: true,
        evidence: { jumpedMs: member(id).clock.realtime() - beforeMs, driftPpm },
      };
    }
    case "disk-full":
      member(id).disk.isFull = true;
      return { holds: true, evidence: { full: true } };
    default:
      throw new HarnessError(
        `The simulator does not support ${nodeFault.kind}: ${UNSUPPORTED[nodeFault.kind]}`,
      );
  }
}

function heal(
  { member, network }: SimNodeFaultsOptions,
  id: NodeId,
  kind: NodeFault["kind"],
): Verification {
  const node = member(id);
  switch (kind) {
    case "packet":
      network.shape(id, null);
      return { holds: true, evidence: null };
    case "clock":
      node.clock.skew(0, 0);
      return { holds: true, evidence: { realtimeMs: node.clock.realtime() } };
    case "disk-full": {
      const ended = node.disk.isFull && node.endedBy === "disk-full";
      node.disk.isFull = false;
      if (ended) node.start();
      return { holds: true, evidence: { full: false, restarted: ended } };
    }
    default:
      return { holds: true, evidence: null };
  }
}
