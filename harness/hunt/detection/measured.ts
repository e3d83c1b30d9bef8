import { existsSync, readFileSync } from "node:fs";
import { z } from "zod";
import type { DetectionRate } from "./rates.ts";
import { conditionsSchema } from "./trials.ts";

/** Folder in the package with one file per system, as printed by `faultline run SYSTEM --every-bug --json`. */
export const MEASURED = "harness/hunt/detection/measured";

const count = z.number().int().nonnegative();
const ratesSchema: z.ZodType<readonly DetectionRate[]> = z.array(
  z.object({
    bug: z.string(),
    conditions: conditionsSchema,
    runs: count,
    found: count,
    unknown: count,
    interval: z.object({ low: z.number(), high: z.number() }),
    medianMs: z.number().nullable(),
  }),
);

/** Returns an empty list if the file does not exist. @throws if the file is malformed. */
export function readRates(file: string): readonly DetectionRate[] {
  return existsSync(file) ? ratesSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : [];
}
