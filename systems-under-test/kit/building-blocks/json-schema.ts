import { z } from "zod";
import type { Json } from "../../../harness/core/values/json.ts";

/** Accepts any JSON value. Inputs were already parsed from JSON, so only `undefined` has to be rejected. */
export const jsonSchema: z.ZodType<Json> = z.custom<Json>(
  (value) => value !== undefined,
  "expected a JSON value",
);
