import { z } from "zod";
import type { Json } from "../../../../harness/core/values/json.ts";
import { jsonSchema } from "../json-schema.ts";
import { isObject, memberCount } from "../plain-object.ts";

export const stateRecordSchema = z.union([
  z.object({ key: z.string(), value: jsonSchema }),
  z.object({
    client: z.string(),
    id: z.number(),
    reply: z.object({ type: z.string() }).catchall(jsonSchema),
  }),
]);

/** A key (as canonical JSON) and its value, or a client's last request and the reply that it got. */
export type StateRecord = Readonly<z.infer<typeof stateRecordSchema>>;

const VALUE_MEMBERS = 2;
const SESSION_MEMBERS = 3;

/** Parses a state record. Returns null if `value` is not one. */
export function stateRecordOf(value: Json): StateRecord | null {
  if (isPlainStateRecord(value)) return value;
  return stateRecordSchema.safeParse(value).data ?? null;
}

/** A fast path: true means that the schema would accept `value` unchanged. False is inconclusive. */
export function isPlainStateRecord(value: unknown): value is StateRecord {
  if (!isObject(value)) return false;
  const { key, client, id, reply } = value;
  if (typeof key === "string")
    return value.value !== undefined && memberCount(value) === VALUE_MEMBERS;
  if (typeof client !== "string" || !Number.isFinite(id) || !isObject(reply)) return false;
  return typeof reply.type === "string" && memberCount(value) === SESSION_MEMBERS;
}
