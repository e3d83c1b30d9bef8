import { z } from "zod";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import { type Command, operationSchema } from "./command.ts";

export type ParsedRequest =
  | { readonly kind: "change"; readonly command: Command }
  | { readonly kind: "read"; readonly type: string; readonly path: string; readonly body: Body }
  | { readonly kind: "refused"; readonly reply: Body };

const READS = ["read", "watch", "get", "children", "await"];
const CHANGES = ["write", "cas", "create", "delete", "set", "multi", "sync", "connect", "close"];
const requestSchema = z.object({
  session: z.number().nullable().default(null),
  operations: z.array(operationSchema).default([]),
});

/** Maps a key of Maelstrom's `lin-kv` to a znode directly below the root. */
function pathOf(key: Json): string {
  return `/${encodeURIComponent(canonicalJson(key))}`;
}

/** Parses a ZooKeeper-style request, a Maelstrom `lin-kv` request, or a request of the `watch` workload. */
export function parseRequest({ body, client, id }: Request): ParsedRequest {
  const { type, key } = body;
  if (![...READS, ...CHANGES].includes(type))
    return refused(10, `unknown request '${type}'; use: ${[...READS, ...CHANGES].join(", ")}`);
  if (["read", "watch", "write", "cas"].includes(type) && key === undefined)
    return refused(12, `'${type}' needs a field 'key'`);
  const path = key === undefined ? body.path : pathOf(key);
  if (READS.includes(type)) {
    if (typeof path === "string")
      return { kind: "read", type, path: path === "/" ? "" : path, body };
    return refused(12, `'${type}' needs a field 'path'`);
  }
  const parsed = requestSchema.safeParse({ ...body, operations: operationsOf(body, path) });
  if (parsed.success) return { kind: "change", command: { client, id, ...parsed.data } };
  return refused(12, z.prettifyError(parsed.error));
}

function operationsOf(body: Body, path: Json | undefined): Json | undefined {
  const { type, value = null, operations, create_if_not_exists: creates = false } = body;
  if (type === "multi") return operations;
  if (type === "sync") return [];
  if (type === "write") return [{ op: type, path: path ?? null, data: value }];
  const { from = null, to = null } = body;
  if (type === "cas") return [{ op: type, path: path ?? null, from, to, creates }];
  return [{ ...body, op: type }];
}

function refused(code: number, text: string): ParsedRequest {
  return { kind: "refused", reply: { type: "error", code, text } };
}
