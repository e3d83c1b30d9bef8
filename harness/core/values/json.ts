/** Any JSON value. Used for keys, values, message bodies and evidence. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

export type JsonObject = { readonly [name: string]: Json };

/** True when both are the same JSON value; the order of object members does not matter. */
export function jsonEqual(left: Json, right: Json): boolean {
  if (left === right) return true;
  if (typeof left === "number" || typeof right === "number")
    return asSerialized(left) === asSerialized(right);
  if (typeof left !== "object" || typeof right !== "object") return false;
  if (left === null || right === null) return false;
  if (isJsonArray(left)) return isJsonArray(right) && sameElements(left, right);
  return !isJsonArray(right) && sameMembers(left, right);
}

/** JSON serializes NaN and Infinity as null. */
function asSerialized(value: Json): Json {
  return typeof value === "number" && !Number.isFinite(value) ? null : value;
}

function sameElements(left: readonly Json[], right: readonly Json[]): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++)
    if (!jsonEqual(left[i] as Json, right[i] as Json)) return false;
  return true;
}

function sameMembers(left: JsonObject, right: JsonObject): boolean {
  const names = Object.keys(left);
  if (names.length !== Object.keys(right).length) return false;
  for (const name of names)
    if (!Object.hasOwn(right, name) || !jsonEqual(left[name] as Json, right[name] as Json))
      return false;
  return true;
}

/** Orders JSON values by their canonical text. */
export function compareJson(left: Json, right: Json): number {
  const [a, b] = [canonicalJson(left), canonicalJson(right)];
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * The canonical text of a value, independent of member order, for Map keys and messages. It is JSON, except that the
 * values of `exact.ts` are printed as in EDN: `1700000000000000001`, `:a`, `#{1,2}`.
 */
export function canonicalJson(value: Json): string {
  if (typeof value === "number") return Number.isFinite(value) ? String(value) : "null";
  if (typeof value === "string") return isKeyword(value) ? value : JSON.stringify(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (isJsonArray(value)) return `[${value.map(canonicalJson).join(",")}]`;
  const names = Object.keys(value);
  if (names.length === 1 && names[0]?.startsWith("#")) return exactText(names[0], value);
  const members = names
    .sort()
    .map((name) => `${canonicalJson(name)}:${canonicalJson(value[name] as Json)}`);
  return `{${members.join(",")}}`;
}

/** Whether a string is an EDN keyword, such as `:a`. */
export function isKeyword(text: string): boolean {
  return text.charCodeAt(0) === COLON && KEYWORD.test(text);
}

const COLON = 0x3a;
const KEYWORD = /^:[\w.*+!?$%&=<>/#'-][\w.*+!?$%&=<>/#':-]*$/;

function exactText(name: string, value: JsonObject): string {
  const content = value[name] as Json;
  if (name === "#exact" && typeof content === "string") return content;
  if (name === "#set" && Array.isArray(content))
    return `#{${content.map(canonicalJson).join(",")}}`;
  if (name === "#map" && Array.isArray(content))
    return `{${content.map((pair) => (pair as readonly Json[]).map(canonicalJson).join(":")).join(",")}}`;
  return `${name} ${canonicalJson(content)}`;
}

/** `Array.isArray` does not narrow to read-only arrays. */
export function isJsonArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}

export function isJsonObject(value: Json | undefined): value is JsonObject {
  return typeof value === "object" && value !== null && !isJsonArray(value);
}

/** The members of an object. Any other value has none. */
export function membersOf(value: Json | undefined): JsonObject {
  return isJsonObject(value) ? value : {};
}

export function isPair(value: Json | undefined): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}

/** The value of a JSON text, or undefined if the text is not JSON. */
export function tryParseJson(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
