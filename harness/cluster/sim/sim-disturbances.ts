import { HarnessError } from "../../core/errors.ts";
import { FAULT_NAMES, type FaultName, serverDiskFaults } from "../../core/faults/faults.ts";
import type { NodeId } from "../../core/ids.ts";
import type { SimNetwork } from "../../simulator/programs/sim-network.ts";
import type { SimNode } from "../../simulator/programs/sim-node.ts";
import type { Capabilities, Disturbance, Disturbances, Verification } from "../cluster.ts";

export interface SimDisturbancesOptions {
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

export function simDisturbances(options: SimDisturbancesOptions): Disturbances {
  return {
    impose: async (id, disturbance) => impose(options, id, disturbance),
    lift: async (id, kind) => lift(options, id, kind),
  };
}

function impose(
  { member, network }: SimDisturbancesOptions,
  id: NodeId,
  disturbance: Disturbance,
): Verification {
  switch (disturbance.kind) {
    case "packet":
      network.shape(id, disturbance.conditions);
      return { holds: true, evidence: { ...disturbance.conditions } };
    case "clock": {
      const { offsetMs, driftPpm } = disturbance;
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
        `The simulator does not support ${disturbance.kind}: ${UNSUPPORTED[disturbance.kind]}`,
      );
  }
}

function lift(
  { member, network }: SimDisturbancesOptions,
  id: NodeId,
  kind: Disturbance["kind"],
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
