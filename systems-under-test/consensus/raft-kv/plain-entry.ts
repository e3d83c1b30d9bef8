import { isPlainChange } from "../../kit/building-blocks/key-value/command.ts";
import { isObject, memberCount } from "../../kit/building-blocks/plain-object.ts";
import type { Entry } from "./entry.ts";

const ENTRY_MEMBERS = 3;
const NOOP_MEMBERS = 1;

/**
 * A fast path for validating parsed JSON, used for every log record and message. True means that the entry schema would
 * accept `value` unchanged. False is inconclusive: rare kinds of entries are left to the schema.
 */
export function isPlainEntry(value: unknown): value is Entry {
  if (!isObject(value)) return false;
  const { index, term, command } = value;
  if (!isNatural(index) || index === 0 || !isNatural(term)) return false;
  return isPlainCommand(command) && memberCount(value) === ENTRY_MEMBERS;
}

export function isNatural(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isPlainCommand(command: unknown): boolean {
  if (isPlainChange(command)) return true;
  return isObject(command) && command.op === "noop" && memberCount(command) === NOOP_MEMBERS;
}
