import type { Capabilities } from "../cluster.ts";
import type { AgentCapabilities } from "./agent/protocol.ts";

export type TrafficCapabilities = Pick<
  Capabilities,
  "partition" | "reset" | "packet" | "bandwidth"
>;

/** For each fault that an agent injects: null if it is supported, otherwise the reason why it is not. */
export function trafficCapabilities({
  iptables,
  queue,
  shaper,
}: Pick<AgentCapabilities, "iptables" | "queue" | "shaper">): TrafficCapabilities {
  const rules = because("packets cannot be filtered", iptables);
  return {
    partition: rules,
    reset: rules,
    // The queue supports every packet fault. netem handles some of them instead if the kernel has it.
    packet: rules ?? because("packets cannot be queued", queue),
    bandwidth: rules ?? because("traffic cannot be shaped", shaper),
  };
}

function because(effect: string, reason: string | null): string | null {
  return reason === null ? null : `${effect}: ${reason}`;
}
