import { ENDING, processFault } from "../../processes/process-fault.ts";

export const kill = processFault({
  ...ENDING,
  name: "kill",
  summary: "Kills nodes with SIGKILL and restarts them with their data.",
  stop: "restart",
  hitWord: "killed",
  awaitsWrites: true,
  isCrash: true,
  hit: (processes, node) => processes.kill(node),
});
