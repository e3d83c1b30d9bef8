import type { Verification } from "../../cluster/cluster.ts";
import { BYZANTINE, type ByzantineTarget } from "../../cluster/common/byzantine-nodes.ts";
import { NOT_DOWN } from "../../cluster/common/process-faults.ts";
import {
  capabilitiesOf,
  type FaultTable,
  type PartitionedLinks,
} from "../../cluster/fault-table.ts";
import { serverDiskFaults } from "../../core/faults/faults.ts";
import { deriveSeed, type Seed } from "../../core/random.ts";
import { isOfLine } from "../programs/lined-file.ts";
import type { SimObserver } from "../programs/observer.ts";
import type { SimNetwork } from "../programs/sim-network.ts";
import type { SimNode } from "../programs/sim-node.ts";
import { isIn, SHARED_SIM_FAULTS, type SimTarget } from "./shared-faults.ts";

interface ProgramTarget extends SimTarget, ByzantineTarget {
  readonly node: SimNode;
  /** The seed of the cluster. */
  readonly seed: Seed;
  readonly observer: SimObserver;
  /** Fails the pending requests of the node, which has exited. */
  readonly onGone: () => void;
}

/** The faults of simulated built-in programs. */
export const SIM_FAULTS: FaultTable<ProgramTarget, PartitionedLinks & Pick<SimNetwork, "clog">> = {
  ...SHARED_SIM_FAULTS,
  clog: { inject: (links, clogs) => links.clog(clogs) },
  kill: { inject: kill },
  terminate: { inject: kill },
  "power-loss": {
    inject(target) {
      const { id, node, observer, seed } = target;
      const { incarnation } = node;
      kill(target);
      const { lost, kept } = node.disk.losePower(deriveSeed(seed, "power", id, incarnation));
      observer.onPowerLost?.(id, lost, kept);
      return { holds: true, evidence: { state: node.state, lostWrites: lost, keptWrites: kept } };
    },
  },
  corruption: {
    inject(target, { corruption }) {
      const { disk } = target.node;
      if (!disk.canCorrupt(corruption)) return null;
      kill(target);
      const done = isOfLine(corruption) ? disk.corruption(corruption) : disk.wipe();
      return { holds: true, evidence: { kind: corruption.kind, ...done } };
    },
  },
  "disk-full": {
    inject({ node }) {
      node.disk.isFull = true;
      return { holds: true, evidence: { full: true } };
    },
    heal({ node }) {
      const ended = node.disk.isFull && node.endedBy === "disk-full";
      node.disk.isFull = false;
      if (ended) node.start();
      return { holds: true, evidence: { full: false, restarted: ended } };
    },
  },
  byzantine: BYZANTINE,
  reset: "simulated messages do not use connections",
  cpu: "simulated handlers take no time",
  ...serverDiskFaults(
    "needs a server in a container; simulated disks have power-loss, disk-full and corruption",
  ),
};

export const SIM_CAPABILITIES = capabilitiesOf(SIM_FAULTS);

export function restart(node: SimNode): Verification {
  if (node.state !== "down") return NOT_DOWN;
  node.start();
  return isIn(node, "running");
}

function kill({ node, onGone }: ProgramTarget): Verification {
  node.end();
  onGone();
  return isIn(node, "down");
}
