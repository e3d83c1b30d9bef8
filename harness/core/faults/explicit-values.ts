import { z } from "zod";
import type { NodeId } from "../ids.ts";
import { nodeFaultSchema } from "./fault-types.ts";

/** The `target` of a record whose start operation had an explicit value. */
export const EXPLICIT = "explicit";

const nodesSchema = z.array(z.string()).readonly();

/** The options that only one fault has, as the user wrote them: `{ at: "after-rename", nth: "2" }`. */
export const faultOptionsSchema = z.record(z.string(), z.string()).readonly();

/** Maps each node to the nodes whose messages it drops: `{"grudge":{"n1":["n2"]}}`. */
export const explicitPartitionSchema = z
  .object({ grudge: z.record(z.string(), nodesSchema).readonly() })
  .readonly();

/** The nodes of a process fault, with seeds for any random data loss: `{"nodes":["n1"],"seeds":{"n1":7}}`. */
export const explicitNodesSchema = z
  .object({
    nodes: nodesSchema,
    seeds: z.record(z.string(), z.number().int().nonnegative()).readonly().exactOptional(),
    /** How long disk syncs on these nodes were stalled before the fault was injected. */
    stalledMs: z.number().positive().exactOptional(),
    options: faultOptionsSchema.exactOptional(),
  })
  .readonly();

/** The nodes to heal, while the others stay affected. */
export const partialStopSchema = z.object({ only: nodesSchema });

/** The node fault for each node: `{"disturbances":{"n1":{"kind":"cpu","percent":20}}}`. */
export const explicitNodeFaultsSchema = z
  .object({ disturbances: z.record(z.string(), nodeFaultSchema).readonly() })
  .readonly();

const clogSchema = z
  .object({
    from: z.string(),
    to: z.string(),
    /** Delay in milliseconds after the start operation. */
    afterMs: z.number().nonnegative().exactOptional(),
    /** Default: until the stop operation. */
    forMs: z.number().positive().exactOptional(),
  })
  .readonly();

/** The links to clog: `{"clogs":[{"from":"n1","to":"n2","forMs":200}]}`. */
export const explicitClogsSchema = z.object({ clogs: z.array(clogSchema).readonly() }).readonly();

const requestedChangeSchema = z
  .object({
    ask: z.string(),
    add: nodesSchema,
    remove: nodesSchema,
    /** Delay in milliseconds after the start operation. */
    afterMs: z.number().nonnegative().exactOptional(),
    /** A member to transfer leadership to. The transfer is requested immediately, before the delay. */
    transferTo: z.string().exactOptional(),
  })
  .readonly();

/** The changes, and the node to send each to: `{"changes":[{"ask":"n1","add":["n4"],"remove":[]}]}`. */
export const explicitChangesSchema = z
  .object({
    changes: z.array(requestedChangeSchema).readonly(),
  })
  .readonly();

/** The node that gets the request, and the new leader: `{"handOver":{"ask":"n1","to":"n2"}}`. */
export const explicitLeaderTransferSchema = z
  .object({ handOver: z.object({ ask: z.string(), to: z.string() }).readonly() })
  .readonly();

/** The start operation of a fault whose explicit value is a list of nodes. */
export const NODES_FORMAT = { explicit: explicitNodesSchema, example: '{"nodes":["n1"]}' };

export type ExplicitClogs = z.infer<typeof explicitClogsSchema>;
export type ExplicitPartition = z.infer<typeof explicitPartitionSchema>;
export type ExplicitNodes = z.infer<typeof explicitNodesSchema>;
export type ExplicitNodeFaults = z.infer<typeof explicitNodeFaultsSchema>;
export type ExplicitLeaderTransfer = z.infer<typeof explicitLeaderTransferSchema>;
export type ExplicitChanges = z.infer<typeof explicitChangesSchema>;

/** The value that makes a start operation repeat an injection exactly, with no random choices. */
export type FaultEffect =
  | ExplicitChanges
  | ExplicitClogs
  | ExplicitLeaderTransfer
  | ExplicitNodeFaults
  | ExplicitNodes
  | ExplicitPartition;

/** The entries of `named` whose keys are in `nodes`, in the order of `nodes`. */
export function ofNodes<T>(
  nodes: readonly NodeId[],
  named: Readonly<Record<NodeId, T>>,
): readonly (readonly [NodeId, T])[] {
  return nodes.flatMap((node) => {
    const value = Object.hasOwn(named, node) ? named[node] : undefined;
    return value === undefined ? [] : [[node, value] as const];
  });
}
