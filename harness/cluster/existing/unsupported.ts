import { HarnessError } from "../../core/errors.ts";
import { FAULT_NAMES, type FaultName } from "../../core/faults/faults.ts";
import type { Capabilities, NodeFaults, Processes, ProcessState } from "../cluster.ts";

/** Marks the faults in `possible` as supported, and all others as unsupported for the reason `why`. */
export function capabilitiesOf(possible: readonly FaultName[], why: string): Capabilities {
  // What rules out the Byzantine fault is the system, and the plan gives that reason.
  const all = FAULT_NAMES.map((fault) => [
    fault,
    possible.includes(fault) || fault === "byzantine" ? null : why,
  ]);
  return Object.fromEntries(all) as Capabilities;
}

/** Always rejects. The nemesis never picks an unsupported fault, but a user can request one manually. */
export async function unable(why: string): Promise<never> {
  throw new HarnessError(`This fault is not supported here: ${why}`);
}

/** Stubs that reject every process and node fault, for drivers of existing nodes. */
export function unsupportedFaults(
  why: string,
  state: Processes["state"] & (() => ProcessState),
): { readonly processes: Processes; readonly nodeFaults: NodeFaults } {
  const no = () => unable(why);
  return {
    processes: {
      kill: no,
      terminate: no,
      losePower: no,
      corrupt: no,
      isCorrupted: () => false,
      restart: no,
      pause: no,
      resume: no,
      freeze: no,
      thaw: no,
      state,
    },
    nodeFaults: { inject: no, heal: no },
  };
}
