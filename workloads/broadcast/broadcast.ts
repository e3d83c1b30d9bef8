import { setFull } from "../../harness/checkers/collections/sets/set-full.ts";
import { random } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach } from "../../harness/generator/index.ts";
import { lastReads, PATIENT_FINAL_MS, PATIENT_SETTLE_MS } from "../final-reads/last-reads.ts";
import type { Workload } from "../workload.ts";
import { openBroadcastClient } from "./client.ts";
import { topologyOf } from "./topologies.ts";

export const broadcast: Workload = {
  name: "broadcast",
  aliases: [],
  summary: "Maelstrom's broadcast: every message eventually reaches every node",
  requests: ["topology", "broadcast", "read"],
  introduction: ({ nodes, topology = "grid" }) => ({
    type: "topology",
    topology: topologyOf(topology, nodes),
  }),
  generator: ({ seed }) =>
    clients(
      emitEach((n) =>
        random(seed, "broadcast", n).chance(1, 2)
          ? { f: "broadcast", value: n }
          : { f: "read", value: null },
      ),
    ),
  finalGenerator: () => lastReads(),
  finalTimeoutMs: PATIENT_FINAL_MS,
  requiredOperations: (client) => [
    { f: "broadcast", value: -1 - client },
    { f: "read", value: null },
  ],
  lookInstead: () => ({ f: "read", value: null }),
  openClient: (session, home, { callTimeoutMs }) =>
    openBroadcastClient(session, home, callTimeoutMs),
  checkers: (claimed) => [
    setFull({ claimed: objectModelsIn(claimed), settleMs: PATIENT_SETTLE_MS }),
  ],
};
