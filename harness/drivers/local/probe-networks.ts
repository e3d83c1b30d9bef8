import type { UnmetNeeds } from "../../cluster/fault-table.ts";
import { messageOf } from "../../core/errors.ts";
import { isProgramHere } from "../../software/software.ts";
import { openNamespaces } from "../network/namespaces.ts";
import { type TrafficNeed, unmetTrafficNeeds } from "../network/traffic-faults.ts";

/** The programs that network namespaces need, and their Debian packages. */
const PROGRAMS = {
  ip: "iproute2",
  iptables: "iptables",
  unshare: "util-linux",
  nsenter: "util-linux",
};

/** Finds out what this machine lacks for network faults, by trying them in a temporary network namespace. */
export async function probeNetworks(): Promise<UnmetNeeds<TrafficNeed>> {
  const why = whyNoNetworks();
  if (why !== null) return { filter: why };
  try {
    const { all, close } = await openNamespaces({ nodes: ["n1"] });
    try {
      const found = await all.get("n1")?.agent.capabilities();
      return found
        ? unmetTrafficNeeds({ ...found, queue: found.queue && NO_QUEUE })
        : { filter: "" };
    } finally {
      await close();
    }
  } catch (thrown) {
    return { filter: messageOf(thrown) };
  }
}

/** The Debian packages without which servers on this machine get no network faults. None if they could not help. */
export function missingNetworkPackages(): readonly string[] {
  if (!mayUseNamespaces()) return [];
  const missing = Object.entries(PROGRAMS).filter(([program]) => !isProgramHere(program));
  return [...new Set(missing.map(([, name]) => name))];
}

function mayUseNamespaces(): boolean {
  return process.platform === "linux" && process.getuid?.() === 0;
}

const NO_QUEUE = "the queue agent that delays packets is available only with --on docker";

function whyNoNetworks(): string | null {
  if (!mayUseNamespaces())
    return "needs root on Linux to give each server node its own network namespace; --on docker does not need root";
  const missing = Object.keys(PROGRAMS).find((program) => !isProgramHere(program));
  return missing === undefined ? null : `needs the program '${missing}', which is not installed`;
}
