import { assert } from "../core/assert.ts";
import { isJsonObject, type Json, membersOf } from "../core/values/json.ts";
import type { Message } from "./message.ts";

export type ParsedLine =
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "garbage"; readonly problem: string };

/** The required fields of a message. Other keys are allowed and ignored. */
const FIELDS = {
  src: "the sender's ID",
  dest: "the recipient's ID",
  body: "an object",
} as const;
const MAX_VALUE_CHARACTERS = 40;

/** A cheap pre-check. Throwing and catching a parse error for every log line costs a hundred times as much. */
const BEGINS_JSON = /^\s*[[{"\-\dtfn]/;

export const NOT_JSON = "not JSON";
export const WITHOUT_NEWLINE = "two messages without a newline between them";
const TWO_MESSAGES = /^\s*\{.*\}\s*\{\s*"(src|dest|body|id)"/;

/** Parses one protocol line. Never throws: for an invalid line, the result describes the problem. */
export function parseMessage(line: string): ParsedLine {
  if (!BEGINS_JSON.test(line)) return { kind: "garbage", problem: NOT_JSON };
  let value: Json;
  try {
    value = JSON.parse(line);
  } catch {
    const problem = TWO_MESSAGES.test(line) ? WITHOUT_NEWLINE : NOT_JSON;
    return { kind: "garbage", problem };
  }
  if (looksLikeMessage(value)) return { kind: "message", message: value };
  return { kind: "garbage", problem: `not a message: ${whyNot(value)}` };
}

function whyNot(value: Json): string {
  for (const [name, expected] of Object.entries(FIELDS)) {
    const field = membersOf(value)[name];
    if (name === "body" ? isJsonObject(field) : typeof field === "string") continue;
    const shown = JSON.stringify(field)?.slice(0, MAX_VALUE_CHARACTERS) ?? "missing";
    return `"${name}" is ${shown}, expected ${expected}`;
  }
  assert(false, "a valid message was rejected");
}

function looksLikeMessage(value: Json): value is Json & Message {
  const { src, dest, body } = membersOf(value);
  return typeof src === "string" && typeof dest === "string" && isJsonObject(body);
}
