import { z } from "zod";

/** A schema that reads null as `empty`, because Go writes an empty list or map as null. */
export function orEmpty<T>(schema: z.ZodType<T>, empty: NoInfer<T>): z.ZodType<T> {
  return z.preprocess((it) => (it === null ? empty : it), schema);
}
