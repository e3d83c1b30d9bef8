import type { Grudge, LinkConditions, ProcessState, Verification } from "../../cluster/cluster.ts";
import { DroppedMessages, withDroppedTraffic } from "../../cluster/common/dropped-traffic.ts";
import { type FaultTable, PARTITION, type PartitionedLinks } from "../../cluster/fault-table.ts";
import type { NodeId } from "../../core/ids.ts";
import type { SimNode } from "../programs/sim-node.ts";

/** A node of either simulator. */
export interface SimTarget {
  readonly id: NodeId;
  readonly node: Pick<SimNode, "clock" | "pause" | "resume" | "state">;
  readonly network: { shape(node: NodeId, conditions: LinkConditions | null): void };
}

/** The faults that are the same for built-in programs and for Node.js programs. Each takes effect immediately. */
export const SHARED_SIM_FAULTS = {
  partition: PARTITION,
  pause: {
    inject({ node }) {
      node.pause();
      return isIn(node, "paused");
    },
    heal({ node }) {
      node.resume();
      return { holds: node.state !== "paused", evidence: { state: node.state } };
    },
  },
  packet: {
    inject({ id, network }, { conditions }) {
      network.shape(id, conditions);
      return { holds: true, evidence: { ...conditions } };
    },
    heal({ id, network }) {
      network.shape(id, null);
      return { holds: true, evidence: null };
    },
  },
  clock: {
    inject({ node: { clock } }, { driftPpm, offsetMs }) {
      const beforeMs = clock.realtime();
      clock.skew(offsetMs, driftPpm);
      return { holds: true, evidence: { jumpedMs: clock.realtime() - beforeMs, driftPpm } };
    },
    heal({ node: { clock } }) {
      clock.skew(0, 0);
      return { holds: true, evidence: { realtimeMs: clock.realtime() } };
    },
  },
  freeze: "simulated nodes have no container; use pause, which has the same effect",
  bandwidth: "simulated links have unlimited bandwidth; use packet to delay messages",
  memory: "simulated nodes share the memory of this process",
  upgrade: "a simulated program has only one version",
} satisfies FaultTable<SimTarget, PartitionedLinks>;

export function isIn({ state }: SimTarget["node"], wanted: ProcessState): Verification {
  return { holds: state === wanted, evidence: { state } };
}

interface SimLinks {
  partition(grudge: Grudge): void;
  isBlocked(from: NodeId, to: NodeId): boolean;
}

/** Verifies partitions by reading the links back. @param droppedCount the total that all partitions have dropped. */
export function verifiedLinks(
  nodes: readonly NodeId[],
  links: SimLinks,
  droppedCount: () => number,
): PartitionedLinks {
  const dropped = new DroppedMessages();
  return {
    partition(grudge) {
      links.partition(grudge);
      const cutLinks = nodes.flatMap((from) =>
        nodes
          .filter((to) => to !== from && links.isBlocked(from, to))
          .map((to) => `${from}->${to}`),
      );
      const verification = { holds: true, evidence: { cutLinks } };
      const count = dropped.onPartition(grudge, droppedCount());
      return count === null ? verification : withDroppedTraffic(verification, count);
    },
  };
}
