import { z } from "zod";
import { commandSchema } from "../command.ts";
import { stateSchema } from "../state.ts";

/** A change's position in the total order: its epoch times 2^32, plus its number within the epoch. */
const zxid = z.number().int().nonnegative();
const epoch = z.number().int().nonnegative();

export const proposalSchema = z.object({ zxid, command: commandSchema });
export type Proposal = Readonly<z.infer<typeof proposalSchema>>;

/** The state after the first `count` changes, which end at `zxid`. It replaces those changes. */
export const snapshotSchema = z.object({ count: z.number().int(), zxid, state: stateSchema });
export type Snapshot = Readonly<z.infer<typeof snapshotSchema>>;

/** Leader election messages, which can be lost. */
export const lookingSchema = z.discriminatedUnion("type", [
  /** The position at which the sender's history ends. */
  z.object({ type: z.literal("looking"), epoch, zxid }),
  /** The sender is already the leader. */
  z.object({ type: z.literal("leading") }),
]);
export type LookingMessage = Readonly<z.infer<typeof lookingSchema>>;

/** Messages between leader and follower. A connection delivers them in order and without duplicates. */
export const messageSchema = z.discriminatedUnion("type", [
  /** Discovery: a follower reports its last accepted epoch, and the leader announces the new one. */
  z.object({ type: z.literal("follower-info"), epoch }),
  z.object({ type: z.literal("new-epoch"), epoch }),
  /** `isNew`: the follower had not already accepted this epoch from any node. */
  z.object({ type: z.literal("epoch-accepted"), epoch, zxid, isNew: z.boolean() }),

  /**
   * Synchronization: the leader's history after the zxid `after`, which replaces the follower's. `snapshot` is set if
   * the follower lacks proposals that the leader has compacted.
   */
  z.object({
    type: z.literal("new-leader"),
    epoch,
    after: zxid,
    snapshot: snapshotSchema.nullable(),
    proposals: z.array(proposalSchema).readonly(),
  }),

  /** Broadcast. Acknowledgments and commits are cumulative up to `zxid`. */
  z.object({ type: z.literal("proposal"), ...proposalSchema.shape }),
  z.object({ type: z.literal("acknowledged"), zxid }),
  z.object({ type: z.literal("commit"), zxid }),

  /** A follower forwards client commands and reports active sessions. */
  z.object({ type: z.literal("request"), command: commandSchema }),
  z.object({ type: z.literal("sessions"), alive: z.array(z.number()).readonly() }),
]);
export type ZabMessage = Readonly<z.infer<typeof messageSchema>>;
