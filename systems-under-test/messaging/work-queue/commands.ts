import { z } from "zod";
import type { Json } from "../../../harness/core/values/json.ts";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";

const key = z.string();
/** Identifies one delivery: the job's ID, and the log index of the `receive`. */
const receipt = z.tuple([z.number(), z.number()]).readonly();
export type Receipt = z.infer<typeof receipt>;

export const requestSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("submit"), key, job: jsonSchema }),
  z.object({ type: z.literal("receive"), key }),
  z.object({ type: z.literal("ack"), key, receipt }),
  z.object({ type: z.literal("nack"), key, receipt }),
  z.object({ type: z.literal("list"), key }),
]);
export const REQUEST_TYPES = requestSchema.options.map(({ shape }) => shape.type.value);

/** A command of the Raft log. The leader proposes `expire` when a visibility timeout ends. */
export type Command =
  | Readonly<z.infer<typeof requestSchema>>
  | { readonly type: "expire"; readonly key: string; readonly receipt: Receipt }
  /** Only the bug `dead-letter-in-two-steps` uses this. */
  | { readonly type: "dead-letter"; readonly key: string; readonly job: Json };
