import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { harmless } from "../../core/text/visible.ts";
import { membersOf } from "../../core/values/json.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import type { RunData } from "../../report/run-data.ts";

const GROUP = "nodes/no-restart";
const LOG_LINES = 6;

/** A node that stays down has not recovered, even if the other nodes serve the clients. */
export function failedRestarts({ history, nodeLogs = [] }: RunData) {
  const [first] = [...downAfterFaults(history), ...downInAudit(history)];
  if (first === undefined) return [];
  const { node, when } = first;
  const log = nodeLogs.find((it) => it.node === node)?.tail.split("\n") ?? [];
  // Indented lines are stack frames.
  const storyLines = log
    .filter((it) => /^\S/.test(it))
    .slice(-LOG_LINES)
    .map((it) => `  ${node}  log: ${harmless(it)}`);
  const reason = `${node} did not start again ${when}.`;
  return [
    { group: GROUP, fingerprint: GROUP, reason, isViolation: false, storyLines, story: null },
  ];
}

/** Healing a fault such as a disk error also restarts the node that it has crashed. */
function downAfterFaults(history: History) {
  const heals = faultRecords(history).filter(({ record }) => record.phase === "stop");
  const latest = new Map(heals.map(({ record }) => [record.fault, record]));
  return [...latest.values()].flatMap(({ evidence, fault, nodes, outcome }) =>
    Object.entries(outcome === "failed" ? membersOf(evidence) : {})
      .filter(([node]) => !nodes.includes(node))
      .filter(([, seen]) => hasTrait(fault, "isCrash") || "restart" in membersOf(seen))
      .map(([node]) => ({ node, when: `after the fault ${fault}` })),
  );
}

function downInAudit(history: History) {
  return harnessNotes(history).flatMap((it) =>
    it.note === "audit" && it.isDown ? { node: it.node, when: "for the audit" } : [],
  );
}
