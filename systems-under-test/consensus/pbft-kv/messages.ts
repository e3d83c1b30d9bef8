import { z } from "zod";
import { storeCommandSchema } from "../../kit/building-blocks/key-value/command.ts";
import { stateRecordSchema } from "../../kit/building-blocks/key-value/state-record.ts";

const view = z.number().int().nonnegative();
/** A batch's sequence number, starting at 1. */
const seq = z.number().int().positive();
const digest = z.number();
const signature = z.number();
const signatures = z.record(z.string(), signature).readonly();
/** Client commands that are ordered together. An empty batch is a no-op. */
const batchSchema = z.array(storeCommandSchema).readonly();

/** A prepared certificate: a quorum has signed this batch for `seq` in this view. */
export const preparedSchema = z.object({ view, seq, batch: batchSchema, signatures });
/** A stable checkpoint: a quorum has signed the state after `seq`. The initial state (0) needs no signatures. */
export const stableSchema = z.object({ seq: view, digest, signatures });

/** A node's view-change message for moving to `view`. */
export const changeSchema = z.object({
  view,
  node: z.string(),
  /** The last sequence number that the node has executed. */
  executed: view,
  stable: stableSchema,
  prepared: z.array(preparedSchema).readonly(),
  signature,
});

export const snapshotSchema = z.object({
  seq: view,
  changeCount: z.number(),
  records: z.array(stateRecordSchema).readonly(),
});

export type Batch = z.infer<typeof batchSchema>;
export type Prepared = Readonly<z.infer<typeof preparedSchema>>;
export type Stable = Readonly<z.infer<typeof stableSchema>>;
export type Change = Readonly<z.infer<typeof changeSchema>>;
export type Snapshot = Readonly<z.infer<typeof snapshotSchema>>;

/** The messages between nodes (Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999, section 4). */
export const peerMessageSchema = z.discriminatedUnion("type", [
  /** The primary's proposal, which also counts as its `prepare`. */
  z.object({ type: z.literal("pre_prepare"), view, seq, batch: batchSchema, signature }),
  z.object({ type: z.literal("prepare"), view, seq, digest, signature }),
  z.object({ type: z.literal("commit"), view, seq, digest }),
  z.object({ type: z.literal("checkpoint"), seq, digest, signature }),
  /** The sender has timed out waiting for the primary of this view. */
  z.object({ type: z.literal("suspect"), view }),
  z.object({ type: z.literal("view_change"), change: changeSchema }),
  /** Carries its own signatures, so any node can forward it. */
  z.object({ type: z.literal("new_view"), view, changes: z.array(changeSchema).readonly() }),
  /** The sender's progress: the next sequence number that it needs, and its stable checkpoint. */
  z.object({ type: z.literal("status"), view, next: seq, stable: view }),
  /** Catch-up for a lagging node, which accepts a batch once f + 1 nodes report it. */
  z.object({ type: z.literal("executed"), first: seq, batches: z.array(batchSchema).readonly() }),
  z.object({ type: z.literal("state"), stable: stableSchema, snapshot: snapshotSchema }),
]);

export type PeerMessage = Readonly<z.infer<typeof peerMessageSchema>>;
export type PeerMessageOf<T extends PeerMessage["type"]> = Extract<PeerMessage, { type: T }>;
