import type { Json } from "../../../harness/core/json.ts";
import { decoded, encoded, type KeyValue } from "./keys.ts";

type Change = readonly [revision: number, value: Json];

/** Less than a client waits for an answer. */
const PATIENCE_MS = 900;

interface WatchAnswer {
  readonly result?: {
    readonly events?: readonly { readonly kv: KeyValue }[];
    /** What came before it is kept no more. */
    readonly compact_revision?: string;
    readonly canceled?: boolean;
  };
}

/** What a watch of the key tells from `from` up to revision `to`, at which it was changed; null: not everything is kept. */
export async function changesBetween(
  url: string,
  key: string,
  from: number,
  to: number,
): Promise<readonly Change[] | null> {
  const given = new AbortController();
  const { signal } = given;
  // Behind AbortSignal.any, Node.js 20 would collect it before it fires.
  AbortSignal.timeout(PATIENCE_MS).addEventListener("abort", () => given.abort());
  const body = JSON.stringify({ create_request: { key: encoded(key), start_revision: from } });
  const response = await fetch(`${url}/v3/watch`, { method: "POST", body, signal });
  const changes: Change[] = [];
  try {
    for await (const { result = {} } of answersIn(response)) {
      if (result.compact_revision !== undefined) return null;
      if (result.canceled) throw new Error("the watch was cancelled");
      for (const { kv } of result.events ?? [])
        changes.push([Number(kv.mod_revision), decoded(kv.value)]);
      if ((changes.at(-1)?.[0] ?? 0) >= to) return changes;
    }
  } finally {
    given.abort();
  }
  throw new Error(`the watch ended before revision ${to}`);
}

/** One a line. */
async function* answersIn({ body }: Response): AsyncGenerator<WatchAnswer> {
  let rest = "";
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const lines = `${rest}${text}`.split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line) as WatchAnswer;
  }
}
