import { z } from "zod";
import type { Json } from "../../../core/values/json.ts";

export const json = z.json().transform((value): Json => value);
export const id = z.int();

export const replySchema = z.discriminatedUnion("ok", [
  z.strictObject({ id, ok: z.literal(true), result: json }),
  /** `id` is null if the request could not be parsed. */
  z.strictObject({ id: id.nullable(), ok: z.literal(false), error: z.string() }),
]);
export type Reply = z.infer<typeof replySchema>;
