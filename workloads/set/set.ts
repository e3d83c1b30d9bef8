import { z } from "zod";
import { setFull } from "../../harness/checkers/collections/sets/set-full.ts";
import { linearizable } from "../../harness/checkers/linearizability/linearizable.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach, type OpTemplate } from "../../harness/generator/index.ts";
import { openAddReadClient } from "../add-and-read/client.ts";
import { settledReads } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";

export const set: Workload = {
  name: "set",
  aliases: [],
  summary: "adds and reads on sets: every acknowledged element is in the final reads",
  requests: ["read", "add"],
  keys: "any",
  writesOnce: "add",
  generator: ({ seed, keyCount }) => clients(emitEach((n) => setOp(seed, keyCount, n))),
  finalGenerator: ({ keyCount }) => settledReads(keyCount),
  // Negative values cannot collide with earlier adds.
  requiredOperations: (client, { keyCount }) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "add", key, value: -1 - client },
      { f: "read", key, value: null },
    ]),
  openClient: (session, home, { callTimeoutMs }) =>
    openAddReadClient({
      session,
      home,
      callTimeoutMs,
      operand: "element",
      value: z.array(z.json()),
      empty: [],
    }),
  checkers: (claims) => {
    const claimed = objectModelsIn(claims);
    return claimed?.includes("linearizable")
      ? [setFull({ claimed }), linearizable({ model: "set", initial: null })]
      : [setFull({ claimed })];
  },
};

/** Half adds of unique elements, and half reads. */
function setOp(seed: Seed, keyCount: number, n: number): OpTemplate {
  const rng = random(seed, "set", n);
  const key = rng.below(keyCount);
  return rng.chance(1, 2) ? { f: "add", key, value: n } : { f: "read", key, value: null };
}
