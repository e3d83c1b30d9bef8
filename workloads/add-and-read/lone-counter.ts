import { z } from "zod";
import { counterBounds } from "../../harness/checkers/collections/counters/counter.ts";
import { objectModelsIn } from "../../harness/core/consistency.ts";
import { random } from "../../harness/core/random.ts";
import { clients, emitEach } from "../../harness/generator/index.ts";
import { lastReads, PATIENT_FINAL_MS, PATIENT_SETTLE_MS } from "../final-reads/last-reads.ts";
import type { Workload } from "../workload.ts";
import { openAddReadClient } from "./client.ts";

/** What Maelstrom adds at most. */
const MOST_ADDED = 4;

/** One counter for the whole cluster, as in Maelstrom. `least`: what is added at least. */
export function loneCounter({
  least,
  ...words
}: Pick<Workload, "name" | "summary"> & { readonly least: number }): Workload {
  return {
    ...words,
    aliases: [],
    requests: ["read", "add"],
    generator: ({ seed }) =>
      clients(
        emitEach((n) => {
          const draw = random(seed, "lone-counter", n);
          const value = draw.between(least, MOST_ADDED);
          return draw.chance(1, 2) ? { f: "add", value } : { f: "read", value: null };
        }),
      ),
    finalGenerator: () => lastReads(),
    finalTimeoutMs: PATIENT_FINAL_MS,
    demands: () => [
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
        // Maelstrom looks at the last reads alone.
        mayWander: claimed === null,
      }),
    ],
  };
}
