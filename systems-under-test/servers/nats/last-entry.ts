import type { KvEntry, NatsConnection, NatsError } from "nats";
import { BUCKET, TIMEOUT_MS } from "./connection.ts";

export type Entry = Pick<KvEntry, "revision" | "string">;

const NO_MESSAGE_FOUND = 10_037;

/**
 * Reads a key from the leader, and returns null if it is missing. The library's `get` also returns null for "stream not
 * found", which a node can report just after it restarts and is elected.
 */
export async function lastEntry(connection: NatsConnection, key: string): Promise<Entry | null> {
  const { streams } = await connection.jetstreamManager({ timeout: TIMEOUT_MS, checkAPI: false });
  try {
    const last = await streams.getMessage(`KV_${BUCKET}`, { last_by_subj: `$KV.${BUCKET}.${key}` });
    return { revision: last.seq, string: () => last.string() };
  } catch (thrown) {
    if ((thrown as NatsError).api_error?.err_code === NO_MESSAGE_FOUND) return null;
    throw thrown;
  }
}
