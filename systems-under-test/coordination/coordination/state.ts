import { z } from "zod";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";

/** A znode as stored in a snapshot. Its children are derived from the paths. */
const znodeSchema = z.object({
  path: z.string(),
  data: jsonSchema,
  version: z.number(),
  zxid: z.number(),
  session: z.number().nullable(),
  numbered: z.number(),
});

/** The state after all changes so far. Parents are listed before their children. */
export const stateSchema = z.object({
  znodes: z.array(znodeSchema).readonly(),
  sessions: z.array(z.number()).readonly(),
  replies: z
    .array(
      z.object({
        client: z.string(),
        id: z.number(),
        reply: z.object({ type: z.string() }).catchall(jsonSchema),
      }),
    )
    .readonly(),
});
export type State = Readonly<z.infer<typeof stateSchema>>;

export const INITIAL_STATE: State = { znodes: [], sessions: [], replies: [] };
