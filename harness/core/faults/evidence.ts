import { z } from "zod";
import type { History } from "../history/history.ts";
import { type NodeId, NS_PER_MS, type TimeNs } from "../ids.ts";
import type { Json, JsonObject } from "../values/json.ts";
import { type FaultRecord, faultRecords } from "./faults.ts";

/** A user-defined fault may record anything under the same name, so a value of another type counts as absent. */
const fact = <Value>(schema: z.ZodType<Value>) => schema.optional().catch(undefined);

/** The evidence that the harness acts on. Add a field here before you read it outside its own fault. */
const factsSchema = z.object({
  /** Why the step failed, such as the start of a node. */
  error: fact(z.string()),
  /** How the node ended, such as `exited with status 1`. */
  how: fact(z.string()),
  /** Why the node was not ready yet, although its restart counted as a heal. */
  notYet: fact(z.string()),
  /** The time between SIGTERM and SIGKILL, and whether the node exited within it. */
  graceMs: fact(z.number()),
  graceSufficed: fact(z.boolean()),
  /** The time that the step took, such as from the signal to the exit. */
  tookMs: fact(z.number()),
  /** How many unsynced writes a power loss discarded, and the age of the oldest. */
  lostWrites: fact(z.number()),
  oldestLostMs: fact(z.number()),
  /** Whether a kill tore a write. */
  tears: fact(z.boolean()),
  /** The acknowledged data that a simulated server lost, and the setting that allowed it. */
  lostData: fact(z.string()),
  /** What else happened to the disk of a stepped node, as lines for the story. */
  diskRemarks: fact(z.array(z.string())),
  /** How many of the system's own packets or messages a partition had dropped when it ended. */
  droppedTraffic: fact(z.number()),
  /** How many responses a fault between clients and a node had dropped, or requests it had delivered late. */
  affectedRequests: fact(z.number()),
  /** How many packets the firewall dropped since its rules last changed. */
  droppedPackets: fact(z.number()),
  /** The number of probes, or the outcome of each node's probe. */
  probes: fact(z.union([z.number(), z.record(z.string(), z.string())])),
});
type Facts = Readonly<z.infer<typeof factsSchema>>;

/** What a driver observed after it injected or healed a fault. Reports also show the fields that are not facts. */
export type Evidence = { [Name in keyof Facts]: NonNullable<Facts[Name]> } & JsonObject;

/** The facts in evidence that comes from a history. */
export function readEvidence(evidence: Json | undefined): Facts {
  return factsSchema.safeParse(evidence).data ?? {};
}

/** The same, for each node of a fault. */
export function evidenceByNode({ evidence }: FaultRecord): readonly (Facts & { node: NodeId })[] {
  return Object.entries(evidence ?? {}).map(([node, own]) => ({ node, ...readEvidence(own) }));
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
