import { isJsonArray, type Json, type JsonObject } from "../core/values/json.ts";

/**
 * A deep copy equivalent to `JSON.parse(JSON.stringify(value))`, at a fifth of the cost. Non-finite numbers become
 * null, and undefined properties are omitted. Shared objects are duplicated, and cycles are not detected.
 */
export function copyJson<T extends Json>(value: T): T;
export function copyJson(value: Json): Json {
  if (typeof value === "number") return Number.isFinite(value) ? value + 0 : null;
  if (typeof value !== "object" || value === null) return value;
  if (isJsonArray(value)) {
    const copies = new Array<Json>(value.length);
    for (let i = 0; i < value.length; i++)
      copies[i] = copyJson((value[i] as Json | undefined) ?? null);
    return copies;
  }
  return copyMembers(value);
}

/** `for in` on a plain object costs half as much as `Object.keys`. Inherited properties are skipped, as in JSON. */
function copyMembers(value: JsonObject): JsonObject {
  const copies: Record<string, Json> = {};
  for (const name in value) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: inside `for in`, V8 compiles only this form to a shape check
    if (!Object.prototype.hasOwnProperty.call(value, name)) continue;
    const member = value[name];
    if (member === undefined) continue;
    if (name === "__proto__") setMember(copies, name, copyJson(member));
    else copies[name] = typeof member === "string" ? member : copyJson(member);
  }
  return copies;
}

/** Defines the property directly, because assigning to `__proto__` would set the prototype. */
function setMember(object: object, name: string, value: Json): void {
  const descriptor = { value, enumerable: true, configurable: true, writable: true };
  Object.defineProperty(object, name, descriptor);
}
