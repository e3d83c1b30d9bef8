import { z } from "zod";
import { assertNever } from "../../../harness/core/assert.ts";
import type { Administration } from "../../../harness/core/faults/administration.ts";
import { programSystem } from "../../kit/program-system.ts";
import { QUORUM_BUGS } from "./bugs.ts";
import { claimOf } from "./claims.ts";
import { QUORUM_CONFIGURATIONS } from "./configurations.ts";
import { createQuorumInvariants } from "./invariants.ts";
import { firstMembers } from "./members.ts";
import { QuorumNode } from "./quorum-node.ts";
import { QUORUM_SETTINGS, type QuorumSettings } from "./settings.ts";

/** The workloads that are compatible with these settings. The first is the default. */
function workloadsFor(settings: QuorumSettings): readonly string[] {
  const { conflict, value } = settings;
  switch (value) {
    case "register":
      if (conflict === "siblings") return ["siblings"];
      return claimOf(settings, "ranges").models?.length ? ["sessions", "ranges"] : ["sessions"];
    case "g-counter":
    case "pn-counter":
      return ["crdt", "counter"];
    case "g-set":
    case "or-set":
      return ["crdt", "set"];
    case "lww-register":
      return ["crdt", "sessions"];
    default:
      return assertNever(value);
  }
}

const viewSchema = z.object({ members: z.array(z.string()) });

/** There is no leader, so any node accepts membership changes. */
const administration: Administration = {
  membersAtStart: (nodes, settings) =>
    firstMembers(nodes, QUORUM_SETTINGS.read(settings).initialMembers),
  membersIn: (view) => viewSchema.safeParse(view).data?.members ?? null,
  changeRequest: ({ add, remove }) => ({ type: "quorum.change", add, remove }),
};

export const quorumKv = programSystem({
  name: "quorum-kv",
  group: "replication",
  summary:
    "a Dynamo-style store with tunable quorums (n, r, w): last write wins, siblings, ABD or CRDTs",
  settings: QUORUM_SETTINGS,
  nodeCount: 5,
  nodeCounts: () => [5, 6],
  bugs: QUORUM_BUGS,
  start: (env, setup) => new QuorumNode(env, setup),
  invariants: createQuorumInvariants,
  workloads: ["sessions", "siblings", "crdt", "set", "counter", "ranges"],
  workloadsFor,
  hasLeaders: false,
  servesWhenWhole: "all",
  configurations: QUORUM_CONFIGURATIONS,
  claimOf,
  administration,
  // Hunts do not vary the quorum sizes or the conflict resolution, which determine the guarantee.
  draws: {
    "retry-ms": [20, 100],
    vnodes: [1, 8],
    "hint-ms": [50, 200],
    "anti-entropy-ms": [50, 200],
    "read-repair": ["false"],
  },
});
