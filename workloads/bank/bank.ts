import { bankChecker } from "../../harness/checkers/bank/checker.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import type { OpTemplate } from "../../harness/generator/index.ts";
import {
  clients,
  delay,
  eachThread,
  emit,
  emitEach,
  untilOk,
} from "../../harness/generator/index.ts";
import type { Workload } from "../workload.ts";
import { withBalances } from "./balances.ts";
import { openBankClient } from "./client.ts";

/** As in Jepsen's `bank`. */
const MAX_TRANSFER = 5;

const READ: OpTemplate = { f: "read", value: null };

/** The delay between attempts of a final read. */
const INTERVAL_MS = 5;

export const bank: Workload = {
  name: "bank",
  aliases: [],
  summary: "transfers between accounts: the total stays constant, and no account is overdrawn",
  requests: ["txn"],
  generator: ({ keyCount, seed }) => clients(emitEach((n) => bankOp(seed, n, keyCount))),
  finalGenerator: () => delay(INTERVAL_MS, clients(eachThread(untilOk(emit(READ))))),
  // Only reads: a transfer may fail for insufficient funds, which is not a liveness failure.
  requiredOperations: () => [READ],
  wantsAllNodes: [READ.f],
  openClient: (session, home, { callTimeoutMs, keyCount }) =>
    openBankClient({ session, home, callTimeoutMs, accountCount: accountCount(keyCount) }),
  checkers: (claimed) => [withBalances(bankChecker(claimed), claimed)],
};

/** Half transfers, half reads of all accounts. */
export function bankOp(seed: Seed, n: number, keyCount: number): OpTemplate {
  const rng = random(seed, "bank", n);
  if (rng.chance(1, 2)) return READ;
  const accounts = accountCount(keyCount);
  const from = rng.below(accounts);
  const to = (from + rng.between(1, accounts - 1)) % accounts;
  return { f: "transfer", value: { from, to, amount: rng.between(1, MAX_TRANSFER) } };
}

/** A transfer needs at least two accounts. */
function accountCount(keyCount: number): number {
  return Math.max(2, keyCount);
}
