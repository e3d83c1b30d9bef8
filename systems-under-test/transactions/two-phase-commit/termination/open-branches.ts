import type { Branch } from "../branch.ts";
import type { Shard } from "../shard.ts";
import type { Shared } from "../shared.ts";

/** Aborts unprepared transactions after the request timeout. Their coordinator started earlier and has timed out. */
export function endUnvoted({ env, settings }: Shared, shard: Shard): void {
  for (const { id, isPrepared, sinceMs } of shard.open)
    if (!isPrepared && env.clock.monotonic() - sinceMs >= settings.requestTimeoutMs)
      shard.end(id, false);
}

/** The transactions that have been open long enough to inquire about their outcome. */
export function dueForInquiry({ env, settings }: Shared, shard: Shard): readonly Branch[] {
  const { retryMs } = settings;
  return shard.open.filter(({ sinceMs }) => env.clock.monotonic() - sinceMs >= retryMs);
}
