import { processFault, STOPPING } from "../../processes/process-fault.ts";

export const freeze = processFault({
  ...STOPPING,
  name: "freeze",
  summary: "Suspends nodes and all their child processes from outside, then resumes them.",
  stop: "thaw",
  leaves: "frozen",
  injectedLabel: "frozen",
  healedLabel: "thawed",
  inject: (processes, node) => processes.freeze(node),
  heal: (processes, node) => processes.thaw(node),
});
