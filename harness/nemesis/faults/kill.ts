import { z } from "zod";
import { readEvidence } from "../../core/faults/evidence.ts";
import { CALL_TIMEOUT_MS } from "../../core/faults/io-sites.ts";
import { wordOption } from "../fault-options.ts";
import { KILLING_FAULT, processFault } from "../processes/process-fault.ts";

export const kill = processFault({
  ...KILLING_FAULT,
  name: "kill",
  summary: "Kills nodes with SIGKILL and restarts them with their data.",
  stop: "restart",
  injectedLabel: "killed",
  awaitsWrites: true,
  isCrash: true,
  options: z.strictObject({ during: wordOption(["write"]).optional() }),
  checkOptions: ({ during }, { isSimulated }) =>
    during && isSimulated === false
      ? { problem: "only the simulator can kill a node during a write", hint: "Use --on sim." }
      : null,
  describe: (evidence) => readEvidence(evidence).diskRemarks?.join("; ") ?? null,
  inject(cluster, node, _seed, { during }) {
    const { isStepped, nodeFaults, processes } = cluster;
    if (!during || !isStepped || !cluster.ioSites?.()) return processes.kill(node);
    const points = [{ at: "before-write", nth: 1, tears: true }] as const;
    return nodeFaults
      .inject(node, { kind: "crash-point", by: "kill", points, withinMs: CALL_TIMEOUT_MS })
      .then((torn) => (torn.holds ? torn : processes.kill(node)));
  },
});
