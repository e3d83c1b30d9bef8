import { ladder } from "../../harness/checkers/consistency/ladder/ladder.ts";
import { linearizable } from "../../harness/checkers/linearizability/linearizable.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients, emit, emitEach, untilOk } from "../../harness/generator/index.ts";
import { settled } from "../final-reads/settled-reads.ts";
import { mustBeLinearizable, register } from "../register/register.ts";
import type { Workload } from "../workload.ts";
import { rangeOp } from "./generator.ts";

export const ranges: Workload = {
  name: "ranges",
  aliases: [],
  summary:
    "writes, creates, deletes and scans of a prefix: no key is lost, and no deleted key returns",
  requests: ["read", "write", "delete"],
  keys: "any",
  writesOnce: "write",
  generator: (options) => clients(emitEach((n) => rangeOp(options, n))),
  finalGenerator: ({ clientMethods, load }, history) => {
    const f = clientMethods?.includes("scan") && !load?.emptiedRanges ? "scan" : "read";
    const used = history?.operations.map(({ invoke }) => String(invoke.key)) ?? [];
    const keys = [...new Set(f === "scan" ? used.map((key) => key.replace(/[a-z]$/, "")) : used)];
    return settled(keys.length, (at) => untilOk(emit({ f, key: keys[at] ?? null })));
  },
  // Each attempt needs a new value, because an earlier attempt may have taken effect.
  requiredOperations: (client, { clientMethods, concurrency }, attempt) => {
    const [key, value] = [`probe${client}-a`, -1 - client - concurrency * attempt];
    const optional = [
      { f: "create", key: `new${-value}-a`, value },
      { f: "scan", key: `probe${client}-` },
    ];
    return [
      { f: "write", key, value },
      { f: "read", key },
      { f: "delete", key },
      ...optional.filter(({ f }) => clientMethods?.includes(f)),
    ];
  },
  lookInstead: ({ f, key = null }) => ({ f: f === "scan" ? f : "read", key, value: null }),
  openClient: register.openClient,
  checkers(claimed) {
    if (!mustBeLinearizable(claimed))
      return [ladder({ claimed: objectModelsIn(claimed) ?? [], byKey: true })];
    const model = claimed?.includes("strict-serializable") ? "atomic-scans" : "cas-register";
    return [{ ...linearizable({ model, initial: null }), readsColumns: false }];
  },
};
