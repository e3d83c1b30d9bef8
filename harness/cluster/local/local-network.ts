import type { NodeId } from "../../core/ids.ts";
import type { JsonObject } from "../../core/json.ts";
import type { Network, Verification } from "../cluster.ts";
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
  /** The count of messages dropped by partitions when the current partition started. */
  let droppedBeforeCut = 0;
  const probe = (facts: JsonObject): Promise<Verification> => {
    const up = nodes.filter(isUp);
    return probeLinks(router, up, { down: nodes.filter((node) => !up.includes(node)), ...facts });
  };
  return {
    cut(grudge) {
      const own = ownNetworks();
      if (own) return own.cut(grudge);
      router.cut(grudge);
      droppedBeforeCut = router.counts.droppedByCut;
      return probe({});
    },
    heal() {
      const own = ownNetworks();
      if (own) return own.cut(new Map());
      router.cut(new Map());
      const droppedMessages = router.counts.droppedByCut - droppedBeforeCut;
      droppedBeforeCut = router.counts.droppedByCut;
      return probe({ droppedMessages });
    },
    clog: async (clogs) => router.clog(clogs),
  };
}
