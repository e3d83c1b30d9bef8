import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Body } from "../../../harness/node/message.ts";
import type { Request } from "../../../harness/node/program.ts";
import { commandOf } from "../../kit/building-blocks/key-value/requests.ts";
import type { Command } from "./entry.ts";

export type ParsedRequest =
  | { readonly kind: "read"; readonly key: Json }
  | { readonly kind: "change"; readonly command: Command }
  | { readonly kind: "members" }
  | { readonly kind: "replica"; readonly keys: readonly string[] }
  | ({ readonly kind: "change-members" } & MemberChange)
  | { readonly kind: "transfer"; readonly to: NodeId }
  | { readonly kind: "refused"; readonly reply: Body };

export interface MemberChange {
  readonly add: readonly NodeId[];
  readonly remove: readonly NodeId[];
}

const ADMINISTRATION = ["raft.members", "raft.change", "raft.transfer"];

const RANGE_REQUESTS = ["create", "delete", "scan"];

const nodes = z.array(z.string()).readonly().default([]);
const replicaReadSchema = z.tuple([z.array(z.string())]);
const memberChangeSchema = z.object({ add: nodes, remove: nodes }).readonly();

/**
 * Parses a Maelstrom `lin-kv` request, one of `ranges`, an admin request or the audit's read. Anything else is rejected with error 10
 * (unknown type) or 12 (missing or malformed field).
 */
export function parseRequest(request: Request): ParsedRequest {
  if (ADMINISTRATION.includes(request.body.type)) return parseAdministration(request.body);
  if (request.body.type === "readReplica") {
    const [keys] = replicaReadSchema.safeParse(request.body.arguments).data ?? [];
    return keys ? { kind: "replica", keys } : malformed("'readReplica' takes a list of keys");
  }
  if (RANGE_REQUESTS.includes(request.body.type)) return parseRangeRequest(request);
  const command = commandOf(request, "raft-kv", [...RANGE_REQUESTS, ...ADMINISTRATION]);
  if ("refused" in command) return { kind: "refused", reply: command.refused };
  if (command.op === "read") return { kind: "read", key: command.key };
  return { kind: "change", command };
}

function parseRangeRequest({ body: { key, type, value }, client, id }: Request): ParsedRequest {
  if (key === undefined) return malformed(`'${type}' needs a field 'key'`);
  if (type === "scan") return { kind: "read", key };
  if (type === "delete") return { kind: "change", command: { op: type, client, id, key } };
  if (value === undefined) return malformed("'create' needs a field 'value'");
  return { kind: "change", command: { op: "create", client, id, key, value } };
}

function parseAdministration(body: Body): ParsedRequest {
  if (body.type === "raft.members") return { kind: "members" };
  if (body.type === "raft.transfer") {
    if (typeof body.to === "string") return { kind: "transfer", to: body.to };
    const { to = null } = body;
    return malformed(`'raft.transfer' to ${JSON.stringify(to)}: expected a node`);
  }
  const change = memberChangeSchema.safeParse(body);
  if (change.success) return { kind: "change-members", ...change.data };
  return malformed("'raft.change' takes lists of nodes: 'add', 'remove' or both");
}

function malformed(text: string): ParsedRequest {
  return { kind: "refused", reply: { type: "error", code: 12, text } };
}
