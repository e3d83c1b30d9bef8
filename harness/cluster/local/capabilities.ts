import { HarnessError } from "../../core/errors.ts";
import { FAULT_NAMES, type FaultName, serverDiskFaults } from "../../core/faults/faults.ts";
import type { Capabilities } from "../cluster.ts";
import type { TrafficCapabilities } from "../network/traffic-capabilities.ts";

const OWN_CLOCK_AND_DISK =
  "needs a built-in system, because Faultline does not control the clock and disk of a third-party program";
const CLOG =
  "use a partition instead, which has the same effect on TCP: data is buffered and retransmitted";

/** Faults that are impossible for child processes that communicate only through the controller. */
const UNSUPPORTED: Partial<Record<FaultName, string>> = {
  freeze: "only the docker driver can freeze containers; use pause to stop a node's processes",
  bandwidth: "this driver routes whole messages; use packet to delay and drop them",
  reset: "nodes have no direct connections on this driver; use partition instead",
  cpu: "CPU limits need containers",
  memory: "memory limits need containers",
  upgrade: "this program has only one version",
  ...serverDiskFaults("needs a server with its own disk, which it has only with --on docker"),
};
const BUILT_IN_ONLY: readonly FaultName[] = ["power-loss", "corruption", "clock", "disk-full"];
/** The faults that the local driver supports on any machine. */
export function localCapabilities(kind: "program" | "binary"): Capabilities {
  const reason = (fault: FaultName): string | null =>
    kind === "binary" && BUILT_IN_ONLY.includes(fault)
      ? OWN_CLOCK_AND_DISK
      : (UNSUPPORTED[fault] ?? null);
  return Object.fromEntries(FAULT_NAMES.map((fault) => [fault, reason(fault)])) as Capabilities;
}

const OWN_DISK = "servers have their own disks only in containers; use --on docker";

/**
 * The faults that the local driver supports for servers, whose nodes connect to each other directly.
 * @param network the network faults that this machine supports.
 * @param clock why clock skew is unsupported, or null if it is supported.
 */
export function localServerCapabilities(
  network: TrafficCapabilities,
  clock: string | null,
): Capabilities {
  const disk = { "power-loss": OWN_DISK, corruption: OWN_DISK, "disk-full": OWN_DISK };
  return { ...localCapabilities("binary"), ...network, ...disk, clog: CLOG, clock, upgrade: null };
}

export function unable(fault: FaultName): HarnessError {
  return new HarnessError(`The local driver does not support ${fault}: ${UNSUPPORTED[fault]}.`, {
    hint: "Remove this fault, or run with --on docker.",
  });
}
