import { defineWorkload, type Request, type Workload } from "faultline";
import { emit, onThreads, untilOk } from "faultline/parts";
import { replayChecker } from "./checker.ts";
import { WALLETS } from "./client.ts";

/** Amounts are whole dollars, which the old schema can express. */
const command: Request = {
  weight: 2,
  argument: (random, count) => ({
    id: count,
    wallet: random.pick(WALLETS),
    cents: 100 * random.between(1, 50),
  }),
};
const query: Request = { isRead: true, argument: (random) => ({ wallet: random.pick(WALLETS) }) };

/** Deposits into wallets and pays from them, and reads them from the command side and from the projection. */
export const wallets: Workload = {
  ...defineWorkload({
    name: "wallets",
    summary: "deposits and payments, compared with a replay of the final log",
    requests: { deposit: command, pay: command, balance: query, view: { ...query, weight: 3 } },
    finalRequests: ["audit"],
    checkers: (claimed) => [replayChecker(claimed ?? [])],
  }),
  // An audit is large, so only one client requests it.
  finalGenerator: () =>
    onThreads((thread) => thread === 0, untilOk(emit({ f: "audit", value: null }))),
};
