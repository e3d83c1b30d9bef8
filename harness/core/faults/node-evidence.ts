import { z } from "zod";
import type { History } from "../history/history.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../ids.ts";
import type { Json } from "../values/json.ts";
import { type FaultRecord, faultRecords } from "./faults.ts";

const processEvidenceSchema = z.object({
  /** Why the node did not start. */
  error: z.string().optional(),
  /** Why the node was not ready yet, although its restart counted as a heal. */
  notYet: z.string().optional(),
  /** The time between SIGTERM and SIGKILL, and whether the node exited within it. */
  graceMs: z.number().optional(),
  graceSufficed: z.boolean().optional(),
  /** The time from the signal to the exit. */
  tookMs: z.number().optional(),
});
type ProcessEvidence = z.infer<typeof processEvidenceSchema>;

/** The fields that all drivers share in their evidence of a stop or a start. */
export function processEvidence(evidence: Json | undefined): ProcessEvidence {
  return processEvidenceSchema.safeParse(evidence).data ?? {};
}

/** The same, for each node of a fault. */
export function evidenceByNode({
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

/** How long before its record a `terminate` fault sent SIGTERM. 0 for other faults. */
export function shutdownNs(record: FaultRecord): TimeNs {
  if (record.fault !== "terminate") return 0;
  return Math.round(
    NS_PER_MS * Math.max(0, ...evidenceByNode(record).map(({ tookMs = 0 }) => tookMs)),
  );
}
