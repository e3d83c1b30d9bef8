import { ENDING, processFault } from "../../processes/process-fault.ts";

export const powerLoss = processFault({
  ...ENDING,
  name: "power-loss",
  summary: "Simulates power loss: kills nodes and discards writes that were not synced to disk.",
  stop: "restore-power",
  injectedLabel: "powered off",
  awaitsWrites: true,
  isCrash: true,
  inject: (processes, node) => processes.losePower(node),
});
