import { z } from "zod";
import type { History } from "../history/history.ts";
import type { NodeId } from "../ids.ts";
import type { Json } from "../values/json.ts";
import { type FaultRecord, faultRecords } from "./faults.ts";

const processEvidenceSchema = z.object({
  /** Why the node did not start. */
  error: z.string().optional(),
  /** Why the node was not ready yet, although its restart counted as a heal. */
  notYet: z.string().optional(),
});
type ProcessEvidence = z.infer<typeof processEvidenceSchema>;

/** The fields that all drivers share in their evidence of a stop or a start. */
export function processEvidence(evidence: Json | undefined): ProcessEvidence {
  return processEvidenceSchema.safeParse(evidence).data ?? {};
}

/** The same, for each node of a fault. */
function evidenceByNode({
  evidence,
}: FaultRecord): readonly (ProcessEvidence & { readonly node: NodeId })[] {
  return Object.entries(evidence ?? {}).map(([node, own]) => ({ node, ...processEvidence(own) }));
}

/** The restarts that failed, or that left a node starting, in the order of the history. */
export function startProblems(history: History) {
  return faultRecords(history)
    .flatMap(({ record }) => evidenceByNode(record))
    .flatMap(({ error, node, notYet }) => {
      const problem = error ?? notYet;
      return problem === undefined ? [] : { node, problem, isStarting: notYet !== undefined };
    });
}
