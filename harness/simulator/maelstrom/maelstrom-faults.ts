import { PROCESS_FAULTS } from "../../cluster/common/process-faults.ts";
import {
  capabilitiesOf,
  type FaultTable,
  type PartitionedLinks,
} from "../../cluster/fault-table.ts";
import { serverDiskFaults } from "../../core/faults/faults.ts";
import { SHARED_SIM_FAULTS, type SimTarget } from "../cluster/shared-faults.ts";
import type { SimNetwork } from "../programs/sim-network.ts";
import type { MaelstromNode } from "./maelstrom-node.ts";

interface MaelstromTarget extends SimTarget {
  readonly node: MaelstromNode;
}

const NO_DISK_FAULTS = "the simulator has no disk faults for a --bin program";

/** The faults of simulated Maelstrom programs. */
export const MAELSTROM_FAULTS: FaultTable<
  MaelstromTarget,
  PartitionedLinks & Pick<SimNetwork, "clog">
> = {
  ...SHARED_SIM_FAULTS,
  ...PROCESS_FAULTS,
  clog: { inject: (links, clogs) => links.clog(clogs) },
  reset: "simulated messages do not use connections",
  cpu: "simulated code takes no time",
  memory: "a simulated machine has a fixed size",
  ...serverDiskFaults(NO_DISK_FAULTS),
  "power-loss": NO_DISK_FAULTS,
  "disk-full": NO_DISK_FAULTS,
  corruption: NO_DISK_FAULTS,
};

export const MAELSTROM_CAPABILITIES = capabilitiesOf(MAELSTROM_FAULTS);
