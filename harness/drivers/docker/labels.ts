import { hostId } from "../../core/host-id.ts";
import { processExists, processStartTicks } from "../common/process-state.ts";

/** The run id. Every container, network and volume of a run has this label and the three below. */
export const RUN_LABEL = "faultline.run";
/** Identifies the controller's machine, boot and PID namespace. */
const HOST_LABEL = "faultline.host";
const PID_LABEL = "faultline.pid";
/** The controller's start time in clock ticks since boot, to detect pid reuse. */
const STARTED_LABEL = "faultline.started";

export type Labels = Readonly<Record<string, string>>;

/** The labels of a run whose controller is this process. */
export function labelsOf(runId: string): Labels {
  return {
    [RUN_LABEL]: runId,
    [HOST_LABEL]: hostId(),
    [PID_LABEL]: String(process.pid),
    [STARTED_LABEL]: processStartTicks(process.pid) ?? "",
  };
}

/**
 * Whether a run's controller is still running. `unknown` means it was started on another machine that uses this daemon.
 * @param engineIsLocal no other machine can use the daemon, so a controller from an earlier boot is dead.
 */
export function controllerOf(labels: Labels, daemonIsLocal: boolean): "alive" | "dead" | "unknown" {
  const host = labels[HOST_LABEL];
  if (host === undefined) return "unknown";
  if (host !== hostId()) return daemonIsLocal && isEarlierBoot(host) ? "dead" : "unknown";
  const pid = Number(labels[PID_LABEL]);
  if (!Number.isSafeInteger(pid) || pid <= 0 || !processExists(pid)) return "dead";
  return (processStartTicks(pid) ?? "") === labels[STARTED_LABEL] ? "alive" : "dead";
}

/** Whether `host` is this machine before its last reboot. */
function isEarlierBoot(host: string): boolean {
  const [machine, boot] = hostId().split("/");
  const [otherMachine, otherBoot] = host.split("/");
  return machine !== "" && machine === otherMachine && boot !== otherBoot;
}
