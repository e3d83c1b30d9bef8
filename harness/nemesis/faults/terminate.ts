import { readEvidence } from "../../core/faults/evidence.ts";
import { KILLING_FAULT, processFault } from "../processes/process-fault.ts";

/** Skips paused nodes, which cannot stop gracefully. */
export const terminate = processFault({
  ...KILLING_FAULT,
  name: "terminate",
  summary: "Stops nodes with SIGTERM, kills any that do not exit, and restarts them.",
  stop: "start-terminated",
  injectedLabel: "terminated",
  canHit: ["running"],
  over: [],
  inject: ({ processes }, node) => processes.terminate(node),
  describe: (evidence) =>
    readEvidence(evidence).graceSufficed === false ? "killed when its grace period ran out" : null,
});
