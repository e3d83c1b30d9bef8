import { z } from "zod";
import type { JsonObject } from "../values/json.ts";

/** The checker in verdict.json whose details give the load of each shard. */
export const SHARD_LOAD_CHECKER = "shard-load";

const shardSchema = z.object({
  shard: z.string(),
  /** The nodes that served the shard, the busiest first. */
  nodes: z.array(z.string()).readonly(),
  /** The times of its first and last request. A shard that splits is replaced by shards with other names. */
  fromMs: z.number(),
  toMs: z.number(),
  requests: z.number(),
  hottestKey: z.string(),
  hottestKeyRequests: z.number(),
});

/** The busiest shard comes first. */
const loadSchema = z.object({ requests: z.number(), shards: z.array(shardSchema).readonly() });
export type ShardLoad = Readonly<z.infer<typeof loadSchema>>;

/** Parses a checker's details. Null if no response named a shard. */
export function shardLoadIn(details: JsonObject | undefined): ShardLoad | null {
  const load = loadSchema.safeParse(details).data;
  return load && load.shards.length > 0 ? load : null;
}
