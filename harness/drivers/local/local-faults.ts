import { existsSync } from "node:fs";
import type { Verification } from "../../cluster/cluster.ts";
import { BYZANTINE, type ByzantineTarget } from "../../cluster/common/byzantine-nodes.ts";
import { PROCESS_FAULTS, UPGRADE } from "../../cluster/common/process-faults.ts";
import { type FaultTable, PARTITION } from "../../cluster/fault-table.ts";
import { type ClientFaultTarget, clientFaultHandlers } from "../../cluster/proxy/client-faults.ts";
import { serverDiskFaults } from "../../core/faults/faults.ts";
import { dropUnsynced } from "../../node/durable-length.ts";
import { NO_SKEW } from "../../node/skewed-clock.ts";
import { canCorruptFiles, corruptRecordFiles } from "../common/file-corruption.ts";
import type { Traffic } from "../network/traffic.ts";
import { TRAFFIC_FAULTS, type TrafficNeed } from "../network/traffic-faults.ts";
import type { HostFaults } from "./host-faults.ts";
import type { LocalNode } from "./local-node.ts";
import type { RoutedLinks } from "./routed-links.ts";

/** A node together with its fault controls. */
export interface LocalMember extends ByzantineTarget, ClientFaultTarget {
  readonly node: LocalNode;
  readonly host: HostFaults;
  readonly dataFolder: string;
  /** Only a node in its own network namespace has this. */
  readonly traffic: Traffic;
  readonly links: RoutedLinks;
  /** Whether the disk has corruption that the node's host detects. */
  isCorrupted: boolean;
  isUpgraded: boolean;
  /** Restarts the node and sends it its setup message. */
  restart(): Promise<Verification>;
}

type LocalFaults = FaultTable<
  LocalMember,
  Pick<RoutedLinks, "clog" | "partition">,
  TrafficNeed | "clock"
>;

const NOT_BUILT_IN =
  "needs a built-in system, because Faultline does not control the clock and disk of a third-party program";
const OWN_DISK = "servers have their own disks only in containers; use --on docker";

const CLOCK: LocalFaults["clock"] = {
  needs: ["clock"],
  inject: ({ host }, { driftPpm, offsetMs }) => host.skew({ offsetMs, driftPpm }),
  heal: ({ host }) => host.skew(NO_SKEW),
};

/** The faults of Maelstrom programs, which communicate only through the controller. */
export const BINARY_FAULTS: LocalFaults = {
  ...PROCESS_FAULTS,
  partition: PARTITION,
  clog: { inject: (links, clogs) => links.clog(clogs) },
  packet: {
    inject: ({ id, links }, { conditions }) => links.impair(id, conditions),
    heal: ({ id, links }) => links.impair(id, null),
  },
  freeze: "only the docker driver can freeze containers; use pause to stop a node's processes",
  bandwidth: "this driver routes whole messages; use packet to delay and drop them",
  reset: "nodes have no direct connections on this driver; use partition instead",
  cpu: "CPU limits need containers",
  memory: "memory limits need containers",
  upgrade: "this program has only one version",
  ...serverDiskFaults("needs a server with its own disk, which it has only with --on docker"),
  "power-loss": NOT_BUILT_IN,
  corruption: NOT_BUILT_IN,
  clock: NOT_BUILT_IN,
  "disk-full": NOT_BUILT_IN,
};

/** The faults of built-in programs, whose host also controls their clock and their disk. */
export const PROGRAM_FAULTS: LocalFaults = {
  ...BINARY_FAULTS,
  "power-loss": { inject: ({ dataFolder, node }) => node.kill(() => loseUnsynced(dataFolder)) },
  corruption: {
    inject(member, { corruption }) {
      if (!canCorruptFiles(member.dataFolder, corruption)) return null;
      return member.node.kill(() => {
        const verification = corruptRecordFiles(member.dataFolder, corruption);
        member.isCorrupted ||= verification.isDetected;
        return verification;
      });
    },
  },
  clock: CLOCK,
  "disk-full": {
    inject: ({ host }) => host.setDiskFull(true),
    heal: ({ host }) => host.freeDisk(),
  },
  byzantine: BYZANTINE,
};

/** The faults of servers, whose nodes connect to each other directly. */
export const SERVER_FAULTS: LocalFaults = {
  ...BINARY_FAULTS,
  ...TRAFFIC_FAULTS,
  ...clientFaultHandlers(),
  clock: CLOCK,
  upgrade: UPGRADE,
  "power-loss": OWN_DISK,
  corruption: OWN_DISK,
  "disk-full": OWN_DISK,
};

function loseUnsynced(folder: string): Verification {
  const lost = existsSync(folder) ? dropUnsynced(folder) : [];
  return { holds: true, evidence: { lost: lost.map((tail) => ({ ...tail })) } };
}
