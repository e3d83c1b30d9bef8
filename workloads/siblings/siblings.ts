import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import { finalRounds } from "../final-reads/rounds.ts";
import type { Workload } from "../workload.ts";
import { siblingsChecker } from "./checker.ts";
import { openSiblingsClient } from "./client.ts";
import { BLIND_WRITE, siblingOps } from "./generator.ts";

export const siblings: Workload = {
  name: "siblings",
  aliases: [],
  summary: "writes with a causal context: concurrent writes all survive as siblings",
  requests: ["read", "write with context"],
  generator: ({ seed, keyCount }) => clients(siblingOps({ seed, keyCount })),
  finalGenerator: ({ concurrency, keyCount }) => finalRounds(concurrency, keyCount),
  // Negative values cannot collide with earlier writes.
  requiredOperations: (client, { keyCount }) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "read", key },
      { f: "write", key, value: -1 - 2 * client },
      { f: BLIND_WRITE, key, value: -2 - 2 * client },
      { f: "read", key },
    ]),
  openClient: (session, home, { callTimeoutMs }) =>
    openSiblingsClient({ session, home, callTimeoutMs }),
  checkers: (claimed) => [siblingsChecker(objectModelsIn(claimed))],
};
