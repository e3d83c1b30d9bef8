import type { ServerEndpoint } from "../../../harness/cluster/server/server.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { paddedJson } from "../load-shapes.ts";

/** The gateway's format: 64-bit numbers are strings, and zero or empty fields are omitted. */
export interface KeyValue {
  readonly value: string;
  readonly mod_revision: string;
}

/** Keys and values are JSON. */
export function encoded(value: Json, load?: ServerEndpoint["load"]): string {
  return Buffer.from(paddedJson(value, load ? { load } : {})).toString("base64");
}

export function decoded(value: string): Json {
  return JSON.parse(Buffer.from(value, "base64").toString());
}
