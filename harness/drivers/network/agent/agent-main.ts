import { serveRequests } from "../../common/requests/serve-requests.ts";
import { createNetworkAgent } from "./network-agent.ts";

/**
 * The main process of a node's network container. When stdin closes, it removes its rules and exits.
 *
 *      node agent-main.js [seed]
 */
serveRequests(createNetworkAgent(Number(process.argv[2] ?? 0)));
