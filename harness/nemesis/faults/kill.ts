import { KILLING_FAULT, processFault } from "../processes/process-fault.ts";

export const kill = processFault({
  ...KILLING_FAULT,
  name: "kill",
  summary: "Kills nodes with SIGKILL and restarts them with their data.",
  stop: "restart",
  injectedLabel: "killed",
  awaitsWrites: true,
  isCrash: true,
  inject: ({ processes }, node) => processes.kill(node),
});
