import { z } from "zod";
import type { Json } from "../../core/values/json.ts";

/** The result of one watch. */
export interface WatchResult {
  /** The revision to resume after. Null: the watch starts from the current value. */
  readonly after: number | null;
  /** Revisions and values, in delivery order. */
  readonly changes: readonly Change[];
}

export type Change = readonly [revision: number, value: Json];

export const changesSchema = z.array(z.tuple([z.number().int(), z.json()]));
const resultSchema = z.object({ after: z.number().nullable(), changes: changesSchema });
const NOTHING: WatchResult = { after: null, changes: [] };

/** Parses the value of a watch in a history. */
export function watchResultIn(value: Json): WatchResult {
  return resultSchema.safeParse(value).data ?? NOTHING;
}
