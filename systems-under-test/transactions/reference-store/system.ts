import { TRANSACTION_WORKLOADS } from "../../kit/building-blocks/transaction-operations.ts";
import { programSystem } from "../../kit/program-system.ts";
import { REFERENCE_BUGS } from "./bugs.ts";
import { REFERENCE_CONFIGURATIONS } from "./configurations.ts";
import { levelNamed } from "./levels.ts";
import { ReferenceNode } from "./reference-node.ts";
import { REFERENCE_SETTINGS } from "./settings.ts";

export const referenceStore = programSystem({
  name: "reference-store",
  group: "transactions",
  summary: "a single-node transactional store that provides exactly the chosen isolation level",
  settings: REFERENCE_SETTINGS,
  bugs: REFERENCE_BUGS,
  // No other node ever takes over the store.
  hasLeaders: false,
  start: (env, setup) => new ReferenceNode(env, setup),
  workloads: TRANSACTION_WORKLOADS,
  configurations: REFERENCE_CONFIGURATIONS,
  claimOf: ({ isolation }) => ({
    models: [levelNamed(isolation).model],
    assumptions:
      "The first node never loses synced data. Only that node has the store, so the system is unavailable while it is unreachable.",
  }),
  // The system is unavailable without its first node.
  servesWhenWhole: "all",
});
