import type { Json } from "../../../core/json.ts";
import { serveRequests } from "../../common/requests/serve-requests.ts";
import { findAgentCapabilities } from "./agent-capabilities.ts";
import { measure } from "./measure.ts";
import { NodeNetwork } from "./node-network.ts";
import { PacketQueue } from "./packet-queue.ts";
import { probe } from "./probe.ts";
import { type AgentRequest, requestSchema } from "./protocol.ts";
import { QUEUE_NUMBER } from "./rules.ts";

/**
 * The main process of a node's network container. It injects, reads back and measures network faults in its namespace
 * (see protocol.ts). When stdin closes, it removes its rules and exits.
 *
 *      node agent-main.js [seed]
 */
const seed = Number(process.argv[2] ?? 0);
const queue = new PacketQueue(QUEUE_NUMBER, seed);
const network = new NodeNetwork(queue);

serveRequests({
  requestSchema,
  laneOf: ({ op }) => op,
  perform,
  async end(lanes) {
    await lanes.get("apply");
    // If this fails, no rules could have been set either.
    await network.clear().catch(() => {});
    queue.close();
  },
});

async function perform(request: AgentRequest): Promise<Json> {
  switch (request.op) {
    case "apply":
      return network.apply(request.state);
    case "probe":
      return probe(request.targets, request.timeoutMs);
    case "measure":
      return measure(network, request.measurement);
    case "abilities":
      return findAgentCapabilities();
  }
}
