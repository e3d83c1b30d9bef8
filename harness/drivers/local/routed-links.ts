import type { Clog, Grudge, LinkConditions, Verification } from "../../cluster/cluster.ts";
import { DroppedMessages, withDroppedTraffic } from "../../cluster/common/dropped-traffic.ts";
import type { NodeId } from "../../core/ids.ts";
import type { LocalClusterOptions } from "./options.ts";
import { probeLinks, probeNodeFault } from "./probes.ts";
import type { Router } from "./router.ts";

export type RoutedLinks = ReturnType<typeof routedLinks>;

/** Applies network faults to the router, and verifies them with probes. */
export function routedLinks(
  { clock, nodes }: LocalClusterOptions,
  router: Router,
  isUp: (node: NodeId) => boolean,
) {
  const droppedMessages = new DroppedMessages();
  return {
    async partition(grudge: Grudge): Promise<Verification> {
      router.partition(grudge);
      const dropped = droppedMessages.onPartition(grudge, router.counts.droppedByPartition);
      const up = nodes.filter(isUp);
      const down = nodes.filter((node) => !up.includes(node));
      if (dropped === null) return probeLinks(router, up, { down });
      const verification = await probeLinks(router, up, { down, droppedMessages: dropped });
      return withDroppedTraffic(verification, dropped);
    },
    clog: (clogs: readonly Clog[]) => router.clog(clogs),
    impair(node: NodeId, conditions: LinkConditions | null): Promise<Verification> {
      router.applyNodeFault(node, conditions);
      return probeNodeFault(router, clock, node, nodes);
    },
  };
}
