import { z } from "zod";
import { nodeFaultSchema } from "../core/faults/fault-types.ts";
import type { NodeId } from "../core/ids.ts";
import { faultOptionsSchema } from "./fault-options.ts";

/** The `target` of a record whose start operation had an explicit value. */
export const EXPLICIT = "explicit";

const nodesSchema = z.array(z.string()).readonly();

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

/** The start operation of a fault whose explicit value is a list of nodes. */
export const NODES_FORMAT = { explicit: explicitNodesSchema, example: '{"nodes":["n1"]}' };

export type ExplicitClogs = z.infer<typeof explicitClogsSchema>;
export type ExplicitPartition = z.infer<typeof explicitPartitionSchema>;
export type ExplicitNodes = z.infer<typeof explicitNodesSchema>;
export type ExplicitNodeFaults = z.infer<typeof explicitNodeFaultsSchema>;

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
