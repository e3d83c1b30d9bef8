import type { Json } from "../../harness/core/values/json.ts";

/** Encodes a list element so that it can be appended without a read. No JSON value starts with its leading comma. */
export function elementText(element: Json): string {
  return `,${JSON.stringify(element)}`;
}

/** @param found Null or undefined if the key does not exist. */
export function valueOfText(found: string | null | undefined): Json {
  if (found === null || found === undefined) return null;
  return JSON.parse(found.startsWith(",") ? `[${found.slice(1)}]` : found);
}
