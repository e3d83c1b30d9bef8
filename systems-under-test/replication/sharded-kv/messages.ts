import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { isObject } from "../../kit/building-blocks/plain-object.ts";

/** The positions from `from` up to, but not including, `to`. Each split and each move increases the epoch. */
export type Shard = {
  readonly from: number;
  readonly to: number;
  readonly owner: NodeId;
  readonly epoch: number;
};

export type Row = {
  /** The key's canonical JSON. */
  readonly key: string;
  readonly position: number;
  readonly value: Json;
  /** The number of writes to this key, on any node. */
  readonly version: number;
  /** The nodes whose part of the global index has, or once had, an entry for this key. */
  readonly indexedAt: readonly NodeId[];
};

/** Checking each field of each message would take a large share of a simulation. */
const shard = z.custom<Shard>(isObject);
const shards = z.custom<readonly Shard[]>(Array.isArray);
const rows = z.custom<readonly Row[]>(Array.isArray);
const id = z.string();

/** A record of a node's log. */
export const changeSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("write"), rows }),
  z.object({ kind: z.literal("split"), shards }),
  z.object({ kind: z.literal("adopt"), shard, rows }),
  z.object({ kind: z.literal("release"), shard }),
  z.object({ kind: z.literal("delivered"), id }),
  z.object({ kind: z.literal("index"), rows }),
]);
export type Change = Readonly<z.infer<typeof changeSchema>>;

export const messageSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("gossip"), load: z.number(), shards }),
  z.object({ type: z.literal("copy"), id, rows }),
  z.object({ type: z.literal("copied"), id }),
  /** `rows` are the changes since the copy `base`, or all rows if `base` is null. */
  z.object({ type: z.literal("handoff"), shard, rows, base: id.nullable(), load: z.number() }),
  z.object({ type: z.literal("adopted"), id }),
  z.object({ type: z.literal("scan"), id, tag: z.string() }),
  z.object({ type: z.literal("scanned"), id, shards, rows }),
  z.object({ type: z.literal("index"), rows }),
  z.object({ type: z.literal("indexed"), rows }),
]);
export type Message = Readonly<z.infer<typeof messageSchema>>;
export type MessageOf<Type> = Extract<Message, { readonly type: Type }>;

/** Sends a message once everything that the node has logged so far is durable. */
export type Send = (to: NodeId, message: Message) => void;
