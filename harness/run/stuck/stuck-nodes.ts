import type { History } from "../../core/history/history.ts";
import { stuckIn } from "../../core/history/notes.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";

const STUCK = /^(?:availability|audit)\/(?:stuck|no-recovery)/;
const MAX_NODES = 5;

/** The nodes whose stacks may explain a verdict. If the whole system has stopped, any node can be the cause. */
export function stuckNodesOf(
  { doubts = [], violations = [] }: VerdictDocument,
  history: History,
  plan: Plan,
): readonly NodeId[] {
  const failures = [...doubts, ...violations.map((name) => ({ name, node: undefined }))];
  const stuck = failures.filter(({ name = "" }) => STUCK.test(name));
  const note = stuckIn(history);
  const isWhole = note?.kind === "cluster";
  const named = stuck.flatMap(({ node }) =>
    node === undefined || isWhole ? plan.nodes : [node, ...(note?.nodes ?? [])],
  );
  return [...new Set(named)].slice(0, MAX_NODES);
}
