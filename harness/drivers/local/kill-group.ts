import { signalGroup } from "../common/process-state.ts";

/** Kills a process group. Ignores errors, so that one failure does not leave the remaining groups alive. */
export function killGroup(groupId: number): void {
  try {
    signalGroup(groupId, "SIGKILL");
  } catch {
    // A node that switched to another user cannot be signaled.
  }
}
