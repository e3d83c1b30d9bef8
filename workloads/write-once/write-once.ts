import { clients, emitEach } from "../../harness/generator/index.ts";
import { register } from "../register/register.ts";
import type { Workload } from "../workload.ts";

/** The audit of replicas takes the place of final reads and checkers. */
export const writeOnce: Workload = {
  name: "write-once",
  aliases: [],
  summary: "writes each key once, then audits the replicas: no node's own copy has a hole",
  requests: ["write", "readReplica"],
  keys: "any",
  writesOnce: "write",
  generator: () => clients(emitEach((n) => ({ f: "write", key: `once-${n}`, value: n }))),
  finalGenerator: () => null,
  requiredOperations: (client, _, attempt) => [
    { f: "write", key: `probe-${client}-${attempt}`, value: client },
  ],
  openClient: register.openClient,
  checkers: () => [],
};
