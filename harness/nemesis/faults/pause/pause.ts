import { processFault, STOPPING } from "../../processes/process-fault.ts";

export const pause = processFault({
  ...STOPPING,
  name: "pause",
  summary: "Pauses nodes with SIGSTOP and resumes them with SIGCONT.",
  stop: "resume",
  leaves: "paused",
  hitWord: "paused",
  curedWord: "resumed",
  hit: (processes, node) => processes.pause(node),
  cure: (processes, node) => processes.resume(node),
});
