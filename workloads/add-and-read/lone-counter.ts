import { z } from "zod";
import { counterBounds } from "../../harness/checkers/collections/counters/counter.ts";
import { random } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach } from "../../harness/generator/index.ts";
import { lastReads, PATIENT_FINAL_MS, PATIENT_SETTLE_MS } from "../final-reads/last-reads.ts";
import type { Workload } from "../workload.ts";
import { openAddReadClient } from "./client.ts";

/** The largest delta in Maelstrom. */
const MAX_DELTA = 4;

/** One counter for the whole cluster, as in Maelstrom. `least` is the smallest delta. */
export function loneCounter({
  least,
  ...description
}: Pick<Workload, "name" | "summary"> & { readonly least: number }): Workload {
  return {
    ...description,
    aliases: [],
    requests: ["read", "add"],
    generator: ({ seed }) =>
      clients(
        emitEach((n) => {
          const rng = random(seed, "lone-counter", n);
          const value = rng.between(least, MAX_DELTA);
          return rng.chance(1, 2) ? { f: "add", value } : { f: "read", value: null };
        }),
      ),
    finalGenerator: () => lastReads(),
    finalTimeoutMs: PATIENT_FINAL_MS,
    requiredOperations: () => [
      { f: "add", value: 1 },
      { f: "read", value: null },
    ],
    lookInstead: () => ({ f: "read", value: null }),
    openClient: (session, home, { callTimeoutMs }) =>
      openAddReadClient({
        session,
        home,
        callTimeoutMs,
        operand: "delta",
        value: z.number().int(),
        empty: 0,
      }),
    checkers: (claimed) => [
      counterBounds({
        claimed: objectModelsIn(claimed),
        settleMs: PATIENT_SETTLE_MS,
        // Maelstrom checks only the final reads.
        mayWander: claimed === null,
      }),
    ],
  };
}
