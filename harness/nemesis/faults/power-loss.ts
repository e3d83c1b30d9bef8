import { lostDataText } from "../../core/faults/lost-data.ts";
import { KILLING_FAULT, processFault } from "../processes/process-fault.ts";

export const powerLoss = processFault({
  ...KILLING_FAULT,
  name: "power-loss",
  summary: "Simulates power loss: kills nodes and discards writes that were not synced to disk.",
  stop: "restore-power",
  injectedLabel: "powered off",
  awaitsWrites: true,
  isCrash: true,
  describe: lostDataText,
  inject: ({ processes }, node) => processes.losePower(node),
});
