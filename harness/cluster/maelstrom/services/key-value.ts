import { canonicalJson, type Json, jsonEqual } from "../../../core/values/json.ts";
import type { Body } from "../../../node/message.ts";
import { notSupported } from "./service.ts";

export interface KeyValueResponse {
  readonly reply: Body;
  /** The key's new value. Absent if it is unchanged. */
  readonly written?: Json;
}

export interface KeyValueOptions {
  /** Whether a `cas` with `create_if_not_exists` may create the key. */
  readonly canCreate: boolean;
}

/** Evaluates a `read`, `write` or `cas` on a key with the value `current`, which is undefined for a missing key. */
export function handleKeyValue(
  request: Body,
  current: Json | undefined,
  { canCreate }: KeyValueOptions,
): KeyValueResponse {
  const { type, value = null, from = null, to = null } = request;
  const isMissing = current === undefined;
  switch (type) {
    case "read":
      return isMissing ? NO_KEY : { reply: { type: "read_ok", value: current } };
    case "write":
      return { reply: { type: "write_ok" }, written: value };
    case "cas": {
      const creates = canCreate && Boolean(request.create_if_not_exists);
      if (isMissing ? creates : jsonEqual(current, from))
        return { reply: { type: "cas_ok" }, written: to };
      if (isMissing) return NO_KEY;
      const text = `current value ${canonicalJson(current)} is not ${canonicalJson(from)}`;
      return { reply: { type: "error", code: 22, text } };
    }
    default:
      return { reply: notSupported(request) };
  }
}

const NO_KEY: KeyValueResponse = {
  reply: { type: "error", code: 20, text: "key does not exist" },
};

/** The request's key as a string that can be used in a Map. */
export function keyOf({ key = null }: Body): string {
  return canonicalJson(key);
}
