import type { Json } from "../../../core/values/json.ts";
import { handleKeyValue, keyOf } from "./key-value.ts";
import { notSupported, type Service } from "./service.ts";

/** `lin-kv`: a single map that handles one request at a time. */
export function linearizableKeyValue(): Service {
  const values = new Map<string, Json>();
  return {
    answer(_client, request) {
      const key = keyOf(request);
      const { reply, written } = handleKeyValue(request, values.get(key), { canCreate: true });
      if (written !== undefined) values.set(key, written);
      return reply;
    },
  };
}

/** `lin-tso`: 0, 1, 2, ... */
export function timestampOracle(): Service {
  let next = 0;
  return {
    answer: (_client, request) =>
      request.type === "ts" ? { type: "ts_ok", ts: next++ } : notSupported(request),
  };
}
