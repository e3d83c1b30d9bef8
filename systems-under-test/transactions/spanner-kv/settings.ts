import { defineSettings, flag, integer, type ValuesOf } from "../../../harness/system/settings.ts";

export const SPANNER_SETTINGS = defineSettings("spanner-kv", {
  "commit-wait": flag(
    true,
    "true: a transaction commits only once its timestamp is certainly in the past",
  ),
  // Commit wait takes two to four times this long, and clients time out after one second.
  "uncertainty-ms": integer(25, "the largest clock error that TrueTime allows for", {
    least: 0,
    most: 200,
  }),
  "clock-error-ms": integer(25, "the largest clock error that the clock fault injects", {
    most: 500,
  }),
  "staleness-ms": integer(0, "how far in the past read-only transactions read; 0: strong reads", {
    least: 0,
    most: 1_000,
  }),
  groups: integer(2, "number of Raft groups, each of which stores one shard", { most: 8 }),
});

export type SpannerSettings = ValuesOf<typeof SPANNER_SETTINGS>;

/** Whether timestamps follow real-time order, which Spanner calls external consistency. */
export function isExternallyConsistent(settings: SpannerSettings): boolean {
  const { clockErrorMs, commitWait, stalenessMs, uncertaintyMs } = settings;
  return commitWait && clockErrorMs <= uncertaintyMs && stalenessMs === 0;
}
