import type { Capabilities } from "../../cluster/cluster.ts";
import { displayFaultName } from "../../core/faults/fault-types.ts";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { localCapabilities } from "../../drivers/machine.ts";
import type { Finding } from "./finding.ts";

/** Reports which faults a driver can inject on this machine. */
export function faultsOn(driver: "local" | "docker", faults: Capabilities): Finding {
  const able = FAULT_NAMES.filter((fault) => faults[fault] === null);
  const count = FAULT_NAMES.length;
  const message = able.length === count ? `all ${count}` : `${able.length} of ${count}`;
  // A fault that a driver lacks by design is not a problem with this machine.
  const isComplete =
    driver === "local" || FAULT_NAMES.every((it) => it === "clog" || able.includes(it));
  return {
    name: `faults, ${driver}`,
    state: isComplete ? "ok" : "limited",
    message: `${message}: ${able.map(displayFaultName).join(", ")}`,
    faults,
  };
}

export function localFaults(): Finding {
  return faultsOn("local", localCapabilities());
}
