import { PAUSING_FAULT, processFault } from "../processes/process-fault.ts";

export const pause = processFault({
  ...PAUSING_FAULT,
  name: "pause",
  summary: "Pauses nodes with SIGSTOP and resumes them with SIGCONT.",
  stop: "resume",
  leaves: "paused",
  injectedLabel: "paused",
  healedLabel: "resumed",
  inject: ({ processes }, node) => processes.pause(node),
  heal: ({ processes }, node) => processes.resume(node),
});
