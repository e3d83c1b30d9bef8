import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import { finalRounds } from "../final-reads/rounds.ts";
import type { Workload } from "../workload.ts";
import { crdtChecker } from "./checker.ts";
import { openCrdtClient } from "./client.ts";
import { crdtOps, crdtRequirements } from "./generator.ts";
import { crdtTypeOf } from "./value-type.ts";

export const crdt: Workload = {
  name: "crdt",
  aliases: [],
  summary:
    "CRDT counters, sets and registers (--set value=...): replicas converge to a correct value",
  requests: ["read", "write", "add", "remove"],
  generator: ({ seed, keyCount, settings }) =>
    clients(crdtOps({ seed, keyCount, type: crdtTypeOf(settings) })),
  finalGenerator: ({ concurrency, keyCount }) => finalRounds(concurrency, keyCount),
  requiredOperations: (client, { keyCount, settings }) =>
    crdtRequirements(crdtTypeOf(settings), client, keyCount),
  openClient: (session, home, { callTimeoutMs, settings }) =>
    openCrdtClient({ session, home, type: crdtTypeOf(settings), callTimeoutMs }),
  checkers: (claimed, settings) => [crdtChecker(crdtTypeOf(settings), objectModelsIn(claimed))],
};
