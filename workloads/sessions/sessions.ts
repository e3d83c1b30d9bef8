import { ladder } from "../../harness/checkers/consistency/ladder/ladder.ts";
import { staleness } from "../../harness/checkers/consistency/staleness/checker.ts";
import { objectModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import { settledReads } from "../final-reads/settled-reads.ts";
import type { Workload } from "../workload.ts";
import { openSessionsClient } from "./client.ts";
import { sessionOps } from "./generator.ts";

export const sessions: Workload = {
  name: "sessions",
  aliases: [],
  summary: "reads and writes across several keys, checked against the whole consistency hierarchy",
  requests: ["read", "write"],
  keys: "any",
  keepsSessions: true,
  generator: ({ seed, keyCount }) => clients(sessionOps({ seed, keyCount })),
  finalGenerator: ({ keyCount }) => settledReads(keyCount),
  // Negative values are unused so far. Each attempt needs a new one, because an earlier attempt may have taken effect.
  requiredOperations: (client, { concurrency, keyCount }, attempt) =>
    Array.from({ length: keyCount }, (_, key) => key).flatMap((key) => [
      { f: "write", key, value: -1 - client - concurrency * attempt },
      { f: "read", key, value: null },
    ]),
  lookInstead: ({ key = null }) => ({ f: "read", key, value: null }),
  openClient: (session, home, { nodes, callTimeoutMs, seed, nodesStayAway = false }) =>
    openSessionsClient({ session, home, nodes, callTimeoutMs, seed, fleesSilence: nodesStayAway }),
  checkers: (claimed) => [ladder({ claimed: objectModelsIn(claimed) ?? ["linearizable"] })],
  remarks: () => [staleness({ initial: null, isRemark: true })],
};
