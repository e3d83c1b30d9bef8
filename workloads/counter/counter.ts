import { z } from "zod";
import { counterBounds } from "../../harness/checkers/collections/counters/counter.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach, type OpTemplate } from "../../harness/generator/index.ts";
import { openAddReadClient } from "../add-and-read/client.ts";
import { settledReads } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";

const MAX_DELTA = 5;

/** The value type that supports decrements. */
const WITH_DECREMENTS = "pn-counter";

export const counter: Workload = {
  name: "counter",
  aliases: [],
  summary: "adds and reads on counters: each acknowledged add counts exactly once",
  requests: ["read", "add"],
  keys: "any",
  generator: ({ seed, keyCount, settings }) => {
    const least = settings.value === WITH_DECREMENTS ? -MAX_DELTA : 1;
    return clients(emitEach((n) => counterOp(seed, { keyCount, least }, n)));
  },
  finalGenerator: ({ keyCount }) => settledReads(keyCount),
  requiredOperations: (_client, { keyCount }) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "add", key, value: 1 },
      { f: "read", key, value: null },
    ]),
  lookInstead: ({ key = null }) => ({ f: "read", key, value: null }),
  openClient: (session, home, { callTimeoutMs }) =>
    openAddReadClient({
      session,
      home,
      callTimeoutMs,
      operand: "delta",
      value: z.number().int(),
      empty: 0,
    }),
  checkers: (claimed) => [counterBounds({ claimed: objectModelsIn(claimed) })],
};

interface CounterMix {
  readonly keyCount: number;
  /** The smallest delta. */
  readonly least: number;
}

/** Half adds and half reads. */
function counterOp(seed: Seed, { keyCount, least }: CounterMix, n: number): OpTemplate {
  const rng = random(seed, "counter", n);
  const key = rng.below(keyCount);
  const value = rng.between(least, MAX_DELTA);
  return rng.chance(1, 2) ? { f: "add", key, value } : { f: "read", key, value: null };
}
