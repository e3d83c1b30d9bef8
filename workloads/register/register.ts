import { ladder } from "../../harness/checkers/consistency/ladder/ladder.ts";
import { staleness } from "../../harness/checkers/consistency/staleness/checker.ts";
import { linearizable } from "../../harness/checkers/linearizability/linearizable.ts";
import { objectModelsIn, type PromisedModel } from "../../harness/core/consistency.ts";
import {
  clients,
  delay,
  eachThread,
  emit,
  inTurn,
  untilOk,
} from "../../harness/generator/index.ts";
import type { Workload } from "../workload.ts";
import { openRegisterClient } from "./client.ts";
import { keysInAll, registerOps } from "./generator.ts";

/** Between two final reads, so that a cluster that refuses at once is not flooded. */
const FINAL_READ_INTERVAL_MS = 5;

/** See README.md of this folder. */
export const register: Workload = {
  name: "register",
  aliases: ["lin-kv"],
  summary:
    "reads, writes and compare-and-set on independent keys; linearizable, unless less is promised",
  requests: ["read", "write", "cas"],
  generator: ({ seed, keyCount, valueCount, readers = false, turns = false }) =>
    clients(registerOps({ seed, keyCount, valueCount, readers, turns })),
  finalGenerator: (options) => {
    const reads = inTurn(keysInAll(options), (key) =>
      untilOk(emit({ f: "read", key, value: null })),
    );
    return delay(FINAL_READ_INTERVAL_MS, clients(eachThread(reads)));
  },
  // What clients wrote before is never negative.
  demands: (client, { keyCount }) =>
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

/** So the workload's own promise is, where nobody promises less. */
function mustBeLinearizable(claimed: readonly PromisedModel[] | null): boolean {
  const models = objectModelsIn(claimed) ?? [];
  return models.length === 0 || models.includes("linearizable");
}
