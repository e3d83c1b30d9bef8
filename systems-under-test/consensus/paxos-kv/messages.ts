import { z } from "zod";
import { storeCommandSchema } from "../../kit/building-blocks/key-value/command.ts";

const round = z.number().int().nonnegative();
/** A log position, starting at 1. */
const slot = z.number().int().positive();
export const commandSchema = z.union([storeCommandSchema, z.object({ op: z.literal("noop") })]);
const commands = z.array(commandSchema).readonly();

export const voteSchema = z.object({ round, slot, command: commandSchema });

/** A value that can be chosen for a slot. */
export type Command = Readonly<z.infer<typeof commandSchema>>;
/** An acceptor casts at most one vote per slot and round, and remembers the latest one. */
export type Vote = Readonly<z.infer<typeof voteSchema>>;

/** The messages between nodes. Phase numbers follow "Paxos Made Simple" (Lamport 2001). */
export const peerMessageSchema = z.discriminatedUnion("type", [
  /** Phase 1a: asks for a promise not to vote in earlier rounds, and for all votes from slot `first` on. */
  z.object({ type: z.literal("prepare"), round, first: slot }),
  /** Phase 1b. `chosen` holds the commands that the sender knows to be chosen, from slot `first` on. */
  z.object({
    type: z.literal("promise"),
    round,
    first: slot,
    chosen: commands,
    votes: z.array(voteSchema).readonly(),
  }),
  /** Phase 2a. In a fast round, it applies only if the acceptor has not voted in that slot. */
  voteSchema.extend({ type: z.literal("accept") }),
  /** Phase 2b. */
  voteSchema.extend({ type: z.literal("vote") }),
  /** The sender has promised a later round. `isLed`: that round's owner is known to be the leader. */
  z.object({ type: z.literal("refused"), round, isLed: z.boolean() }),
  /** `open`: the first slot in which acceptors may vote directly for client requests. Null: no fast round. */
  z.object({ type: z.literal("heartbeat"), round, open: slot.nullable() }),
  /** The reply to a heartbeat. The sender knows the chosen commands before slot `first`. */
  z.object({ type: z.literal("learn"), round, first: slot }),
  z.object({ type: z.literal("chosen"), first: slot, chosen: commands }),
]);

export type PeerMessage = Readonly<z.infer<typeof peerMessageSchema>>;
export type PeerMessageOf<T extends PeerMessage["type"]> = Extract<PeerMessage, { type: T }>;
