import { serveRequests } from "../../common/requests/serve-requests.ts";
import { createNetworkAgent } from "./network-agent.ts";
import { Tunnel } from "./tunnel.ts";

const tunnel = new Tunnel((line) => process.stdout.write(line));
// The agent must live to remove its rules, even if the controller is gone.
process.stdout.on("error", () => {});

/**
 * The main process of a node's network container. When stdin closes, it removes its rules and exits.
 *
 *      node agent-main.js [seed]
 */
serveRequests(createNetworkAgent(Number(process.argv[2] ?? 0)), tunnel.receiveFrom(process.stdin));
