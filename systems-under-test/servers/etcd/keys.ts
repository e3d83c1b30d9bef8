import type { Json } from "../../../harness/core/values/json.ts";

/** The gateway's format: 64-bit numbers are strings, and zero or empty fields are omitted. */
export interface KeyValue {
  readonly value: string;
  readonly mod_revision: string;
}

/** Keys and values are JSON. */
export function encoded(value: Json): string {
  return Buffer.from(JSON.stringify(value)).toString("base64");
}

export function decoded(value: string): Json {
  return JSON.parse(Buffer.from(value, "base64").toString());
}
