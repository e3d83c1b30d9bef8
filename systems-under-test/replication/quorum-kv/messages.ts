import { z } from "zod";
import { merkleLevelSchema } from "../../kit/building-blocks/merkle-tree.ts";
import { membersSchema } from "./members.ts";
import { stampSchema } from "./stamps.ts";
import { stateSchema } from "./values.ts";

const key = z.string();
const id = z.string();
const state = stateSchema;
const keyedState = z.object({ key, state });

export const peerMessageSchema = z.discriminatedUnion("type", [
  /** Requests the receiver's state of a key. */
  z.object({ type: z.literal("fetch"), id, key }),
  /** The sender's state of the key, which is durable. */
  z.object({ type: z.literal("fetched"), id, state: state.nullable() }),
  /** Stores a state. `fresh`: it is a client's new write. `hintFor`: store it as a hint for that unreachable node. */
  z.object({
    type: z.literal("replicate"),
    id,
    key,
    state,
    fresh: z.boolean(),
    hintFor: z.string().nullable(),
  }),
  /** The state is durable on the sender. `newest`: the sender's own timestamp, if that is later. */
  z.object({ type: z.literal("replicated"), id, newest: stampSchema.nullable() }),
  /** Entries that a read or anti-entropy found the receiver to lack. There is no reply. */
  z.object({ type: z.literal("repair"), entries: z.array(keyedState).readonly() }),
  /** One level of the Merkle tree over the shared keys. The reply is the next level or `leaves`. */
  z.object({ type: z.literal("compare"), level: merkleLevelSchema }),
  /** The ranges that differ, with the sender's entries in them. The reply is `repair`. */
  z.object({
    type: z.literal("leaves"),
    leaves: z.array(z.number().int().nonnegative()).readonly(),
    entries: z.array(keyedState).readonly(),
  }),
  /** Delivers a hint. The reply is `handed_over`, once the state is durable. */
  z.object({ type: z.literal("hand_over"), id, key, state }),
  z.object({ type: z.literal("handed_over"), id }),
  /** The sender's member list. The reply is `members_ok`. */
  z.object({ type: z.literal("members"), id, members: membersSchema }),
  /** The member list is durable on the sender. */
  z.object({ type: z.literal("members_ok"), id }),
]);

export type PeerMessage = Readonly<z.infer<typeof peerMessageSchema>>;
export type PeerMessageOf<T extends PeerMessage["type"]> = Extract<PeerMessage, { type: T }>;
