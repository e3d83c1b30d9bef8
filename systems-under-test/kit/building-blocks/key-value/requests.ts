import type { Body } from "../../../../harness/node/message.ts";
import type { Request } from "../../../../harness/node/program.ts";
import type { StoreCommand } from "./command.ts";

const FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ["read", ["key"]],
  ["write", ["key", "value"]],
  ["cas", ["key", "from", "to"]],
]);

/**
 * Parses a Maelstrom `lin-kv` request, or rejects it with error 10 (unknown type) or 12 (missing field).
 * @param others additional request types that the system supports, for the error message.
 */
export function commandOf(
  { client, id, body }: Request,
  system: string,
  others: readonly string[] = [],
): StoreCommand | { readonly refused: Body } {
  const fields = FIELDS.get(body.type);
  if (fields === undefined) {
    const known = [...FIELDS.keys(), ...others].join(", ");
    return refused(10, `${system} does not support '${body.type}' requests; use one of: ${known}`);
  }
  const missing = fields.find((field) => body[field] === undefined);
  if (missing !== undefined) return refused(12, `'${body.type}' needs a field '${missing}'`);
  const { key = null, value = null, from = null, to = null } = body;
  if (body.type === "read") return { op: "read", client, id, key };
  if (body.type === "write") return { op: "write", client, id, key, value };
  const op = body.create_if_not_exists === true ? "cas-or-create" : "cas";
  return { op, client, id, key, from, to };
}

function refused(code: number, text: string): { readonly refused: Body } {
  return { refused: { type: "error", code, text } };
}
