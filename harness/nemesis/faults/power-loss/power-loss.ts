import { ENDING, processFault } from "../../processes/process-fault.ts";

export const powerLoss = processFault({
  ...ENDING,
  name: "power-loss",
  summary: "Simulates power loss: kills nodes and discards writes that were not synced to disk.",
  stop: "restore-power",
  hitWord: "powered off",
  awaitsWrites: true,
  isCrash: true,
  hit: (processes, node) => processes.losePower(node),
});
