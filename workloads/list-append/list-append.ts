import { listAppend as listAppendChecker } from "../../harness/checkers/transactions/list-append.ts";
import { DEFAULT_TRANSACTION_SHAPE } from "../../harness/core/plans/plan.ts";
import { transactionModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import { openTransactionClient } from "../transactions/client.ts";
import { transactionOps } from "../transactions/generator.ts";
import { allClientsRead, readAll, readsInstead } from "../transactions/read-all.ts";
import type { Workload } from "../workload.ts";

export const listAppend: Workload = {
  name: "list-append",
  aliases: ["txn-list-append"],
  summary: "transactions that append to and read lists, checked for dependency cycles as in Elle",
  requests: ["txn"],
  keys: "any",
  generator: ({
    seed,
    keyCount,
    readers = false,
    turns = false,
    transactions = DEFAULT_TRANSACTION_SHAPE,
  }) =>
    clients(transactionOps({ ...transactions, seed, keyCount, readers, turns, writer: "append" })),
  finalGenerator: ({ keyCount }, history) => allClientsRead(keyCount, history),
  // Only reads: these operations are retried, and a retried append would appear twice.
  requiredOperations: (_client, { keyCount }) => [readAll(keyCount)],
  lookInstead: readsInstead,
  openClient: (session, home, { callTimeoutMs }) =>
    openTransactionClient({ session, home, callTimeoutMs }),
  checkers: (claimed) => [
    listAppendChecker({
      consistencyModels: transactionModelsIn(claimed) ?? ["strict-serializable"],
    }),
  ],
};
