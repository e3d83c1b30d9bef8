import { processFault, STOPPING } from "../../processes/process-fault.ts";

export const pause = processFault({
  ...STOPPING,
  name: "pause",
  summary: "Pauses nodes with SIGSTOP and resumes them with SIGCONT.",
  stop: "resume",
  leaves: "paused",
  injectedLabel: "paused",
  healedLabel: "resumed",
  inject: (processes, node) => processes.pause(node),
  heal: (processes, node) => processes.resume(node),
});
