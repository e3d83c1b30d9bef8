import { messageOf } from "../../core/errors.ts";
import { openNamespaces } from "../network/namespaces.ts";
import { type TrafficCapabilities, trafficCapabilities } from "../network/traffic-capabilities.ts";
import { isProgramHere } from "./program-in-path.ts";

const PROGRAMS = ["ip", "iptables", "unshare", "nsenter"];

/** Finds out which network faults this machine supports, by trying them in a temporary network namespace. */
export async function probeNetworks(): Promise<TrafficCapabilities> {
  const why = whyNoNetworks();
  if (why !== null) return unable(why);
  try {
    const { all, close } = await openNamespaces({ nodes: ["n1"] });
    try {
      const found = await all.get("n1")?.agent.abilities();
      return found ? trafficCapabilities({ ...found, queue: found.queue && NO_QUEUE }) : unable("");
    } finally {
      await close();
    }
  } catch (thrown) {
    return unable(messageOf(thrown));
  }
}

const NO_QUEUE = "the queue agent that delays packets is available only with --on docker";

function whyNoNetworks(): string | null {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    return "needs root on Linux to give each server node its own network namespace; --on docker does not need root";
  const missing = PROGRAMS.find((program) => !isProgramHere(program));
  return missing === undefined ? null : `needs the program '${missing}', which is not installed`;
}

function unable(why: string): TrafficCapabilities {
  return { partition: why, reset: why, packet: why, bandwidth: why };
}
