import { z } from "zod";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";

const id = z.string();
const operation = z
  .union([
    z.tuple([z.enum(["r", "append", "w"]), z.string(), jsonSchema]),
    z.tuple([z.literal("add"), z.string(), z.number()]),
  ])
  .readonly();
/** A lower value means an older transaction, which has priority. */
const priority = z.tuple([z.number(), z.string()]).readonly();
const participants = z.array(z.string()).readonly();

export const peerMessageSchema = z.discriminatedUnion("type", [
  /** Asks a participant to lock the keys and execute the operations tentatively. Replies: `worked`, `refused`. */
  z.object({ type: z.literal("work"), id, priority, operations: z.array(operation).readonly() }),
  /** The operations' results, in order. `boot` identifies the incarnation that holds the locks. */
  z.object({
    type: z.literal("worked"),
    id,
    results: z.array(jsonSchema).readonly(),
    boot: z.number().int(),
  }),
  /** The transaction lost a lock conflict or was abandoned. The participant will never vote yes on it. */
  z.object({ type: z.literal("refused"), id }),
  /** Requests a `vote`. The participant can vote yes only if it is still in the incarnation `boot`. */
  z.object({ type: z.literal("prepare"), id, participants, boot: z.number().int() }),
  /** `short`: the account with insufficient funds that caused a no vote. */
  z.object({ type: z.literal("vote"), id, yes: z.boolean(), short: z.string().exactOptional() }),
  z.object({ type: z.literal("decision"), id, commit: z.boolean() }),
  /** The commit is durable on the sender. */
  z.object({ type: z.literal("acknowledged"), id }),
  /** Asks for the outcome. A node that knows it replies with `decision`. */
  z.object({ type: z.literal("inquire"), id }),
  /** Three-phase commit: all participants voted yes. The reply is `pre-committed`. */
  z.object({ type: z.literal("pre-commit"), id }),
  z.object({ type: z.literal("pre-committed"), id }),
  /** Three-phase commit: the reply to `inquire` from a node that does not know the outcome either. */
  z.object({
    type: z.literal("state"),
    id,
    role: z.enum(["coordinator", "participant"]),
    /** `deciding`: the coordinator is up and will decide. `committable`: all participants voted yes. */
    phase: z.enum(["deciding", "uncertain", "committable"]),
    /** Whether the sender has restarted since the transaction was prepared. */
    isRecovered: z.boolean(),
  }),
]);

export type PeerMessage = Readonly<z.infer<typeof peerMessageSchema>>;
export type PeerMessageOf<T extends PeerMessage["type"]> = Extract<PeerMessage, { type: T }>;
export type Operation = Readonly<z.infer<typeof operation>>;
export type Priority = Readonly<z.infer<typeof priority>>;

export const operationSchema = operation;

/** Negative when `left` is the older one. */
export function comparePriorities(left: Priority, right: Priority): number {
  if (left[0] !== right[0]) return left[0] - right[0];
  if (left[1] === right[1]) return 0;
  return left[1] < right[1] ? -1 : 1;
}
