import { harmlessJson } from "./visible.ts";

/** Formats a document for a file, or for stdout with `--json`. */
export function asJson(document: unknown): string {
  return `${harmlessJson(JSON.stringify(document, null, 2))}\n`;
}
