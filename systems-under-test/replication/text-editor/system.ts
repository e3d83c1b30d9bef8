import { programSystem } from "../../kit/program-system.ts";
import { TEXT_EDITOR_BUGS } from "./bugs.ts";
import { createTextEditorInvariants } from "./invariants.ts";
import { TEXT_EDITOR_SETTINGS } from "./settings.ts";
import { TextEditorNode } from "./text-editor-node.ts";

export const textEditor = programSystem({
  name: "text-editor",
  group: "replication",
  summary: "collaborative text editing: operational transformation (Jupiter) or a list CRDT (RGA)",
  settings: TEXT_EDITOR_SETTINGS,
  bugs: TEXT_EDITOR_BUGS,
  start: (env, setup) => new TextEditorNode(env, setup),
  invariants: createTextEditorInvariants,
  workloads: ["text"],
  hasLeaders: false,
  servesWhenWhole: "all",
  configurations: [
    {
      name: "Jupiter",
      breaks: ["linearizable"],
      rationale:
        "edits apply locally first, and converge because a server orders them (Nichols et al. 1995)",
    },
    {
      name: "RGA",
      settings: { algorithm: "rga" },
      breaks: ["linearizable"],
      rationale:
        "edits apply locally first, and converge because concurrent edits commute (Roh et al. 2011)",
    },
  ],
  claimOf: () => ({
    models: ["no-lost-writes", "convergence"],
    assumptions:
      "Synced data is never lost. Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, " +
      "delayed, duplicated and reordered. Replicas converge once all nodes are up and connected.",
  }),
  draws: { "lag-ms": [10, 200] },
});
