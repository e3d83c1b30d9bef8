import { z } from "zod";
import type { faultOptionsSchema } from "../core/faults/explicit-values.ts";

export type FaultOptions = z.infer<typeof faultOptionsSchema>;

/** An option whose text is an integer within these bounds. */
export function numberOption(min: number, max: number): z.ZodType<number> {
  const error = `Use an integer from ${min} to ${max}.`;
  return z.coerce.number({ error }).int({ error }).min(min, { error }).max(max, { error });
}

/** An option that is one of these words. */
export function wordOption<const Words extends readonly string[]>(words: Words) {
  return z.enum(words, { error: `Use one of: ${words.join(", ")}.` });
}
