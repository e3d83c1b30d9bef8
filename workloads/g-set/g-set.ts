import { z } from "zod";
import { setFull } from "../../harness/checkers/collections/sets/set-full.ts";
import { random } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach } from "../../harness/generator/index.ts";
import { openAddReadClient } from "../add-and-read/client.ts";
import { lastReads, PATIENT_FINAL_MS, PATIENT_SETTLE_MS } from "../final-reads/last-reads.ts";
import type { Workload } from "../workload.ts";

export const gSet: Workload = {
  name: "g-set",
  aliases: [],
  summary: "Maelstrom's grow-only set: every added element eventually reaches every node",
  requests: ["read", "add"],
  generator: ({ seed }) =>
    clients(
      emitEach((n) =>
        random(seed, "g-set", n).chance(1, 2) ? { f: "add", value: n } : { f: "read", value: null },
      ),
    ),
  finalGenerator: () => lastReads(),
  finalTimeoutMs: PATIENT_FINAL_MS,
  requiredOperations: (client) => [
    { f: "add", value: -1 - client },
    { f: "read", value: null },
  ],
  lookInstead: () => ({ f: "read", value: null }),
  openClient: (session, home, { callTimeoutMs }) =>
    openAddReadClient({
      session,
      home,
      callTimeoutMs,
      operand: "element",
      value: z.array(z.json()),
      empty: [],
    }),
  checkers: (claimed) => [
    setFull({ claimed: objectModelsIn(claimed), settleMs: PATIENT_SETTLE_MS }),
  ],
};
