import { ladder } from "../../harness/checkers/consistency/ladder/ladder.ts";
import { staleness } from "../../harness/checkers/consistency/staleness/checker.ts";
import { linearizable } from "../../harness/checkers/linearizability/linearizable.ts";
import { type ClaimedModel, objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import {
  clients,
  delay,
  eachThread,
  emit,
  inTurn,
  untilOk,
} from "../../harness/generator/index.ts";
import { settledReads } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";
import { openRegisterClient } from "./client.ts";
import { keysInAll, registerOps } from "./generator.ts";

/** The delay between final reads, to avoid flooding a cluster that fails fast. */
const FINAL_READ_INTERVAL_MS = 5;

export const register: Workload = {
  name: "register",
  aliases: ["lin-kv"],
  summary:
    "reads, writes and compare-and-set on independent keys: linearizable, unless the system claims less",
  requests: ["read", "write", "cas"],
  keys: "any",
  generator: ({ seed, keyCount, valueCount, readers = false, turns = false }) =>
    clients(registerOps({ seed, keyCount, valueCount, readers, turns })),
  finalGenerator: (options) => {
    if (options.awaitsConvergence) return settledReads(keysInAll(options));
    const reads = inTurn(keysInAll(options), (key) =>
      untilOk(emit({ f: "read", key, value: null })),
    );
    return delay(FINAL_READ_INTERVAL_MS, clients(eachThread(reads)));
  },
  // Negative values cannot collide with earlier writes.
  requiredOperations: (client, { keyCount }) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "read", key, value: null },
      { f: "write", key, value: -1 - client },
      { f: "read", key, value: null },
    ]),
  lookInstead: ({ key = null }) => ({ f: "read", key, value: null }),
  openClient: (session, home, { nodes, callTimeoutMs }) =>
    openRegisterClient({ session, home, nodes, callTimeoutMs }),
  checkers: (claimed) =>
    mustBeLinearizable(claimed)
      ? [linearizable({ model: "cas-register", initial: null })]
      : [ladder({ claimed: objectModelsIn(claimed) ?? [] })],
  remarks: (claimed) => [
    ...(mustBeLinearizable(claimed) ? [ladder({ claimed: [] })] : []),
    staleness({ initial: null, isRemark: true }),
  ],
};

/** Linearizability is the default, unless the system claims only weaker models. */
export function mustBeLinearizable(claimed: readonly ClaimedModel[] | null): boolean {
  const models = objectModelsIn(claimed) ?? [];
  return models.length === 0 || models.includes("linearizable");
}
