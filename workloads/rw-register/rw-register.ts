import { modelsImpliedBy } from "../../harness/checkers/transactions/models.ts";
import { rwRegister as rwRegisterChecker } from "../../harness/checkers/transactions/rw-register.ts";
import { DEFAULT_TRANSACTION_SHAPE } from "../../harness/core/plans/plan.ts";
import type { TransactionModel } from "../../harness/core/verdicts/consistency.ts";
import { transactionModelsIn } from "../../harness/core/verdicts/consistency.ts";
import { clients } from "../../harness/generator/index.ts";
import { openTransactionClient } from "../transactions/client.ts";
import { transactionOps } from "../transactions/generator.ts";
import { allClientsRead, readAll, readsInstead } from "../transactions/read-all.ts";
import type { Workload } from "../workload.ts";
import { decidedModels } from "./decided-models.ts";

const BY_DEFAULT: readonly TransactionModel[] = ["strict-serializable"];

export const rwRegister: Workload = {
  name: "rw-register",
  aliases: ["txn-rw-register"],
  summary: "transactions that write and read registers, checked for dependency cycles as in Elle",
  requests: ["txn"],
  keys: "any",
  generator: ({ seed, keyCount, readers = false, transactions = DEFAULT_TRANSACTION_SHAPE }) =>
    clients(transactionOps({ ...transactions, seed, keyCount, readers, writer: "w" })),
  finalGenerator: ({ keyCount }, history) => allClientsRead(keyCount, history),
  // Only reads: these operations are retried, and a retried write would no longer be unique.
  requiredOperations: (_client, { keyCount }) => [readAll(keyCount)],
  lookInstead: readsInstead,
  openClient: (session, home, { callTimeoutMs }) =>
    openTransactionClient({ session, home, callTimeoutMs }),
  checkers: (claimed) => {
    const consistencyModels = transactionModelsIn(claimed) ?? BY_DEFAULT;
    // Every model from read committed up orders a write after the version that its transaction read. Stronger assumptions
    // would rule out weaker models that do not make them, so the complete check applies those to the claimed model alone.
    const wfrKeys = consistencyModels.some(
      (model) => model === "read-committed" || modelsImpliedBy(model).has("read-committed"),
    );
    return [rwRegisterChecker({ consistencyModels, wfrKeys }), decidedModels(consistencyModels)];
  },
};
