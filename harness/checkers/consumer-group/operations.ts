import { z } from "zod";
import { anyValue } from "../parse-value.ts";

export const offsetSchema = z.number().int().nonnegative();

/** The value of a `transaction`. Its completion adds the offset of each message. */
export const transactionSchema = z.object({
  sends: z.array(z.tuple([z.string(), anyValue])),
  commit: z.boolean(),
  offsets: z.array(offsetSchema.nullable()).default([]),
});

/** The completion of a `send`: the offset, which is null if the log did not report one, and the message. */
export const sentSchema = z.tuple([offsetSchema.nullable(), anyValue]);

/** The completion of a `poll`, apart from its messages: the offsets that the group accepted. */
export const pollSchema = z.object({ committed: z.record(z.string(), offsetSchema) });
