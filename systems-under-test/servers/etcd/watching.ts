import type { Json } from "../../../harness/core/values/json.ts";
import { textAt } from "./call.ts";
import { decoded, encoded, type KeyValue } from "./keys.ts";

type Change = readonly [revision: number, value: Json];

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

interface WatchResponse {
  readonly result?: {
    readonly events?: readonly { readonly kv: KeyValue }[];
    /** Revisions before this one have been compacted. */
    readonly compact_revision?: string;
    readonly canceled?: boolean;
  };
}

/** Returns the key's changes from revision `from` to its change at `to`, or null if some were compacted. */
export async function changesBetween(
  url: string,
  key: string,
  from: number,
  to: number,
): Promise<readonly Change[] | null> {
  const body = JSON.stringify({ create_request: { key: encoded(key), start_revision: from } });
  const isEnough = (text: string) => changesIn(text, to) !== undefined;
  const text = await textAt(`${url}/v3/watch`, body, AbortSignal.timeout(TIMEOUT_MS), isEnough);
  const changes = changesIn(text, to);
  if (changes === undefined) throw new Error(`the watch ended before revision ${to}`);
  return changes;
}

/** Parses a stream with one JSON response per line. Returns undefined if it has not reached revision `to` yet. */
function changesIn(text: string, to: number): readonly Change[] | null | undefined {
  const changes: Change[] = [];
  for (const line of text.split("\n").slice(0, -1)) {
    const { result = {} } = JSON.parse(line) as WatchResponse;
    if (result.compact_revision !== undefined) return null;
    if (result.canceled) throw new Error("the watch was canceled");
    for (const { kv } of result.events ?? [])
      changes.push([Number(kv.mod_revision), decoded(kv.value)]);
    if ((changes.at(-1)?.[0] ?? 0) >= to) return changes;
  }
  return undefined;
}
