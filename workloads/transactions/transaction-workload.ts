import type { Seed } from "../../harness/core/random.ts";
import type { ClaimedModel } from "../../harness/core/verdicts/consistency.ts";
import { clients, emitEach, type OpTemplate } from "../../harness/generator/index.ts";
import type { Workload, WorkloadOptions } from "../workload.ts";
import { anomalyChecker, type FoundAnomaly } from "./anomaly-checker.ts";
import { openTransactionClient } from "./client.ts";
import { readAll, readsInstead } from "./read-all.ts";
import type { Transaction } from "./transactions-of.ts";

interface TransactionWorkload {
  readonly name: string;
  readonly summary: string;
  /** Generates transaction number `n` deterministically. */
  readonly op: (seed: Seed, n: number, keyCount: number, turns: boolean) => OpTemplate;
  readonly finalGenerator?: Workload["finalGenerator"];
  /** False if read-only transactions reveal nothing in this workload, so that clients keep writing after faults. */
  readonly looks?: boolean;
  readonly find: (transactions: readonly Transaction[]) => readonly FoundAnomaly[];
}

/** A workload whose transactions depend only on their number, and that looks for specific anomalies. */
export function transactionWorkload({
  find,
  finalGenerator = () => null,
  looks = true,
  name,
  op,
  summary,
}: TransactionWorkload): Workload {
  return {
    name,
    aliases: [],
    summary,
    requests: ["txn"],
    keys: "any",
    finalGenerator,
    generator: ({ keyCount, seed, turns = false }: WorkloadOptions) =>
      clients(emitEach((n) => op(seed, n, keyCount, turns))),
    // Only reads: these operations are retried, and a retried write would no longer be unique.
    requiredOperations: () => [readAll(1)],
    ...(looks ? { lookInstead: readsInstead } : {}),
    openClient: (session, home, { callTimeoutMs }) =>
      openTransactionClient({ session, home, callTimeoutMs }, true),
    checkers: (claimed: readonly ClaimedModel[] | null) => [anomalyChecker(name, claimed, find)],
  };
}
