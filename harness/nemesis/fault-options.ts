import { z } from "zod";
import type { faultOptionsSchema } from "../core/faults/explicit-values.ts";
import { durationMs } from "../core/plans/thresholds.ts";

export type FaultOptions = z.infer<typeof faultOptionsSchema>;

/** An option whose text is an integer within these bounds. */
export function numberOption(min: number, max: number, noun = "an integer"): z.ZodType<number> {
  const error = `Use ${noun} from ${min} to ${max}.`;
  return z.coerce.number({ error }).int({ error }).min(min, { error }).max(max, { error });
}

/** An option whose text is a time such as `200ms`. Its value is in milliseconds. */
export function durationOption(maxSeconds: number): z.ZodType<number> {
  const error = `Use a time from 1ms to ${maxSeconds}s.`;
  const maxMs = 1_000 * maxSeconds;
  return z
    .string()
    .transform((text) => Math.ceil(durationMs(text) ?? 0))
    .pipe(z.number().min(1, { error }).max(maxMs, { error }));
}

/** An option that is one of these words. */
export function wordOption<const Words extends readonly string[]>(words: Words) {
  return z.enum(words, { error: `Use one of: ${words.join(", ")}.` });
}
