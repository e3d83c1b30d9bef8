import { z } from "zod";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";

const path = z.string().regex(/^(\/[^/]+)+$/, "expected a path such as /app/lock");
/** The operation fails unless the znode has this version. Null matches any version. */
const version = z.number().int().nullable().default(null);

/** One operation of a command. */
export const operationSchema = z.discriminatedUnion("op", [
  z.object({
    op: z.literal("create"),
    path,
    data: jsonSchema.default(null),
    /** An ephemeral znode is deleted when the session that created it ends. */
    ephemeral: z.boolean().default(false),
    /** Appends a number that is unique within the parent to the znode's name. */
    sequential: z.boolean().default(false),
  }),
  z.object({ op: z.literal("delete"), path, version }),
  z.object({ op: z.literal("set"), path, data: jsonSchema, version }),
  z.object({ op: z.literal("check"), path, version }),
  /** Maelstrom's operations: `write` creates a missing znode, and `cas` compares data instead of versions. */
  z.object({ op: z.literal("write"), path, data: jsonSchema }),
  z.object({
    op: z.literal("cas"),
    path,
    from: jsonSchema,
    to: jsonSchema,
    creates: z.boolean(),
  }),
  /** Sessions. */
  z.object({ op: z.literal("connect") }),
  z.object({ op: z.literal("close"), session: z.number() }),
]);
export type Operation = Readonly<z.infer<typeof operationSchema>>;

/** A client's atomic list of operations. An empty list only takes a position in the total order, as `sync` does. */
export const commandSchema = z.object({
  client: z.string(),
  id: z.number(),
  session: z.number().nullable(),
  operations: z.array(operationSchema).readonly(),
});
export type Command = Readonly<z.infer<typeof commandSchema>>;
