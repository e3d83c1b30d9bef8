import type { NodeId } from "../../core/ids.ts";
import type { Grudge, Network, Verification } from "../cluster.ts";
import { DroppedMessages, withDroppedTraffic } from "../common/dropped-traffic.ts";
import type { OwnNetworks } from "./own-networks.ts";
import { probeLinks } from "./probes.ts";
import type { Router } from "./router.ts";

export interface LocalNetworkOptions {
  readonly nodes: readonly NodeId[];
  readonly router: Router;
  readonly isUp: (node: NodeId) => boolean;
  /** Returns null if nodes communicate only through the router. */
  readonly ownNetworks: () => OwnNetworks | null;
}

/** Partitions the network that the nodes use, and verifies the result with probes. */
export function localNetwork({ isUp, nodes, ownNetworks, router }: LocalNetworkOptions): Network {
  const droppedMessages = new DroppedMessages();
  const partition = async (grudge: Grudge): Promise<Verification> => {
    const own = ownNetworks();
    if (own) return own.partition(grudge);
    router.partition(grudge);
    const dropped = droppedMessages.onPartition(grudge, router.counts.droppedByPartition);
    const up = nodes.filter(isUp);
    const down = nodes.filter((node) => !up.includes(node));
    if (dropped === null) return probeLinks(router, up, { down });
    const verification = await probeLinks(router, up, { down, droppedMessages: dropped });
    return withDroppedTraffic(verification, dropped);
  };
  return { partition, heal: () => partition(new Map()), clog: async (clogs) => router.clog(clogs) };
}
