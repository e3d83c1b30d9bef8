import { z } from "zod";
import { jsonSchema } from "../json-schema.ts";
import { isObject, memberCount } from "../plain-object.ts";

const origin = { client: z.string(), id: z.number() };
const swap = { ...origin, key: jsonSchema, from: jsonSchema, to: jsonSchema };

/** The commands that modify a store. */
export const CHANGES = [
  z.object({ op: z.literal("write"), ...origin, key: jsonSchema, value: jsonSchema }),
  z.object({ op: z.literal("cas"), ...swap }),
  /** Like `cas`, but creates a missing key with the value `to`. */
  z.object({ op: z.literal("cas-or-create"), ...swap }),
  z.object({ op: z.literal("create"), ...origin, key: jsonSchema, value: jsonSchema }),
  z.object({ op: z.literal("delete"), ...origin, key: jsonSchema }),
] as const;

/** All store commands, including reads, which can also go through a log. */
export const storeCommandSchema = z.discriminatedUnion("op", [
  z.object({ op: z.literal("read"), ...origin, key: jsonSchema }),
  ...CHANGES,
]);

/** `client` and `id` identify the originating request. */
export type StoreCommand = Readonly<z.infer<typeof storeCommandSchema>>;
export type Change = Exclude<StoreCommand, { readonly op: "read" }>;

const WRITE_MEMBERS = 5;
const CAS_MEMBERS = 6;

/**
 * A fast path for validating parsed JSON, used for every log record and message. True means that the schemas would
 * accept `command` unchanged. False is inconclusive: fall back to the schema.
 */
export function isPlainChange(command: unknown): command is Change {
  if (!isObject(command)) return false;
  const { op, client, id, key } = command;
  if (typeof client !== "string" || !Number.isFinite(id) || key === undefined) return false;
  if (op === "write") return command.value !== undefined && memberCount(command) === WRITE_MEMBERS;
  if (op !== "cas" && op !== "cas-or-create") return false;
  if (command.from === undefined || command.to === undefined) return false;
  return memberCount(command) === CAS_MEMBERS;
}
