import { z } from "zod";
import type { Json } from "../../../harness/core/values/json.ts";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";
import { isObject } from "../../kit/building-blocks/plain-object.ts";
import { bodySchema } from "../../kit/peers.ts";

export const viewSchema = z.object({
  epoch: z.number(),
  /** The primary, then its backups in chain order. */
  members: z.tuple([z.string()], z.string()).readonly(),
  /** The members that have caught up, and so may become the primary. */
  eligible: z.array(z.string()).readonly(),
});
export type View = Readonly<z.infer<typeof viewSchema>>;

const key = jsonSchema;
export const statementSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("write"), key, value: jsonSchema }),
  z.object({ type: z.literal("cas"), key, from: jsonSchema, to: jsonSchema }),
  z.object({ type: z.literal("add"), key, element: jsonSchema }),
  /** Like `UPDATE t SET value = UUID()`. */
  z.object({ type: z.literal("randomize"), key }),
]);
export type Statement = Readonly<z.infer<typeof statementSchema>>;

export const entrySchema = z.object({
  epoch: z.number(),
  /** The name of the client request. Both fields are null in the entry with which a primary starts. */
  request: z.string().nullable(),
  statement: statementSchema.nullable(),
});
export type Entry = Readonly<z.infer<typeof entrySchema>>;

/** Identifies a log entry. Indexes start at 1. */
export const positionSchema = z.object({ epoch: z.number(), index: z.number() });
export type Position = Readonly<z.infer<typeof positionSchema>>;

/** Negative if `left` is older. */
export function comparePositions(left: Position, right: Position): number {
  return left.epoch - right.epoch || left.index - right.index;
}

const request = z.object({ client: z.string(), id: z.number(), body: bodySchema });

/** Messages that carry the sender's view are how most nodes learn of a new view. Checking its fields each time would be slow. */
const view = z.custom<View>(isObject);
export const messageSchema = z.discriminatedUnion("type", [
  /** A heartbeat, and the acknowledgment of all entries up to `stored`. */
  z.object({ type: z.literal("status"), view, stored: positionSchema }),
  z.object({
    type: z.literal("append"),
    view,
    after: positionSchema,
    entries: z.array(entrySchema).readonly(),
    commit: z.number(),
  }),
  z.object({ type: z.literal("resend"), view, after: z.number() }),
  z.object({ type: z.literal("confirm"), view, read: z.string() }),
  z.object({ type: z.literal("confirmed"), view, read: z.string() }),
  z.object({ type: z.literal("forward"), request }),
  z.object({ type: z.literal("respond"), request, reply: bodySchema }),
  z.object({ type: z.literal("propose"), proposal: viewSchema }),
  z.object({ type: z.literal("raft"), body: bodySchema }),
]);
export type Message = Readonly<z.infer<typeof messageSchema>>;
export type MessageOf<Type> = Extract<Message, { readonly type: Type }>;

export const readSchema = z.object({
  type: z.literal("read"),
  key,
  /** The session token: the newest position that the client has seen. */
  seen: positionSchema.optional(),
  /** Reads this node's own copy, whatever the `reads` setting is. */
  local: z.boolean().optional(),
});

export function refusal(code: number, text: string): { type: "error"; [name: string]: Json } {
  return { type: "error", code, text };
}
