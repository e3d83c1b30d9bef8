import type { Json } from "../../../harness/core/values/json.ts";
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
  const controller = new AbortController();
  const { signal } = controller;
  // Avoid AbortSignal.any: Node.js 20 would garbage-collect the timeout signal before it fires.
  AbortSignal.timeout(TIMEOUT_MS).addEventListener("abort", () => controller.abort());
  const body = JSON.stringify({ create_request: { key: encoded(key), start_revision: from } });
  const response = await fetch(`${url}/v3/watch`, { method: "POST", body, signal });
  const changes: Change[] = [];
  try {
    for await (const { result = {} } of responsesIn(response)) {
      if (result.compact_revision !== undefined) return null;
      if (result.canceled) throw new Error("the watch was canceled");
      for (const { kv } of result.events ?? [])
        changes.push([Number(kv.mod_revision), decoded(kv.value)]);
      if ((changes.at(-1)?.[0] ?? 0) >= to) return changes;
    }
  } finally {
    controller.abort();
  }
  throw new Error(`the watch ended before revision ${to}`);
}

/** Parses a stream with one JSON response per line. */
async function* responsesIn({ body }: Response): AsyncGenerator<WatchResponse> {
  let rest = "";
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const lines = `${rest}${text}`.split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line) as WatchResponse;
  }
}
