import { CONSISTENCY_MODELS, MODEL_PROMISES } from "../../core/verdicts/consistency.ts";
import { ladderIn } from "../../core/verdicts/ladder.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";

/** The guarantee that each checker tests, for checkers that are not named after a consistency model. */
const CHECKER_GUARANTEES: Readonly<Record<string, string>> = {
  "set-full": "acknowledged elements are never lost, and all reads eventually agree",
  counter: "each acknowledged add is counted exactly once",
  queue: "each acknowledged element is dequeued exactly once, and no unexpected element appears",
  jobs: "each confirmed job is delivered as the queue's limits allow, until it is acknowledged or dead-lettered",
  "consumer-group":
    "consumers see each committed message at one offset, and their group skips none",
  crdt: "replicas converge to a value that the operations could have produced",
  siblings: "a write is only replaced by a later write that observed it",
  text: "replicas end with the same text, and no insertion is lost or misplaced",
  bank: "transfers preserve the total balance, and no account is overdrawn",
  "watch-streams": "a watch receives each event from its start revision on, once and in order",
  rows: "a table and its index hold exactly the rows that were written and not deleted",
  echo: "each response contains the value that was sent",
  audit: "a replica that has caught up has every acknowledged write",
  programs: "each program of the test template exits with status 0",
  invariants: "the nodes' internal state always satisfies its invariants",
  nodes: "a node exits only when a fault stops it",
  availability: "a healthy majority of nodes stays available to clients",
};

/** The guarantee that a run violated. */
export interface ViolatedGuarantee {
  /** The name of the consistency model, if the guarantee is one. */
  readonly name: string | null;
  readonly promise: string;
}

/** The guarantee of the first checker that reported invalid. Null if that checker's reason is enough. */
export function violatedGuarantee(verdict: VerdictDocument): ViolatedGuarantee | null {
  const [found] = Object.entries(verdict.checkers).filter(([, { valid }]) => valid === false);
  if (!found) return null;
  const [checker, result] = found;
  const model = violatedModel(result) ?? CONSISTENCY_MODELS.find((name) => name === checker);
  if (model) return { name: model, promise: MODEL_PROMISES[model] };
  const promise = CHECKER_GUARANTEES[checker];
  return promise === undefined ? null : { name: null, promise };
}

/** The strongest model that was claimed and does not hold. */
function violatedModel({ details }: CheckerResult) {
  const rungs = ladderIn(details)?.rungs ?? [];
  return rungs.find(({ holds, isClaimed }) => isClaimed && holds === false)?.model;
}
