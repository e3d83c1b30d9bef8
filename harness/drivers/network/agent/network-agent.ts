import type { Helper } from "../../common/requests/serve-requests.ts";
import { findAgentCapabilities } from "./agent-capabilities.ts";
import { measure } from "./measure.ts";
import { NodeNetwork } from "./node-network.ts";
import { PacketQueue } from "./packet-queue.ts";
import { probe } from "./probe.ts";
import { type AgentRequest, requestSchema } from "./protocol.ts";
import { QUEUE_NUMBER } from "./rules.ts";

/** Injects, reads back and measures network faults in this process's namespace (see protocol.ts). */
export function createNetworkAgent(seed: number): Helper<AgentRequest> {
  const queue = new PacketQueue(QUEUE_NUMBER, seed);
  const network = new NodeNetwork(queue);
  return {
    requestSchema,
    laneOf: ({ op }) => (op === "probe" ? null : op),
    async perform(request) {
      switch (request.op) {
        case "apply":
          return network.apply(request.state);
        case "probe":
          return probe(request.targets, request.timeoutMs);
        case "measure":
          return measure(network, request.measurement);
        case "capabilities":
          return findAgentCapabilities();
      }
    },
    async end(lanes) {
      await lanes.get("apply");
      // If this fails, no rules could have been set either.
      await network.clear().catch(() => {});
      queue.close();
    },
  };
}
