import { defineWorkload, type Workload } from "faultline";
import { emit, onThreads, untilOk } from "faultline/parts";
import { sagaChecker } from "./checker.ts";
import { FUNDS, STOCK } from "./shop.mjs";

const CUSTOMERS = Object.keys(FUNDS).filter((account) => account !== "shop");

/** Places orders, some of which each step refuses, and asks for the status of recent ones. */
export const orders: Workload = {
  ...defineWorkload({
    name: "orders",
    summary: "place orders, and audit the services when all sagas have ended",
    requests: {
      place: {
        weight: 4,
        argument: (random, count) => ({
          id: count,
          customer: random.pick(CUSTOMERS),
          item: random.pick(Object.keys(STOCK)),
          quantity: random.between(1, 3),
          address: random.chance(1, 4) ? "unreachable" : "home",
        }),
      },
      status: { isRead: true, argument: (random, count) => Math.max(0, count - random.below(30)) },
    },
    finalRequests: ["audit"],
    checkers: [sagaChecker],
  }),
  // An audit is large, so only one client requests it.
  finalGenerator: () =>
    onThreads((thread) => thread === 0, untilOk(emit({ f: "audit", value: null }))),
};
