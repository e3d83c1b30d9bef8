import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import { canonicalJson } from "../../../harness/core/values/json.ts";
import { type Body, errorReply } from "../../../harness/node/message.ts";
import type { Key, Values } from "./values.ts";

export type ParsedRequest =
  | { readonly kind: "read"; readonly key: Key }
  | { readonly kind: "change"; readonly key: Key }
  | { readonly kind: "members" }
  | ({ readonly kind: "change-members" } & MemberChange)
  | { readonly kind: "refused"; readonly reply: Body };

export interface MemberChange {
  readonly add: readonly NodeId[];
  readonly remove: readonly NodeId[];
}

const nodes = z.array(z.string()).readonly().default([]);
const memberChangeSchema = z.object({ add: nodes, remove: nodes }).readonly();

/** Parses a request, or rejects it with error 10 (unknown type) or 12 (missing or malformed field). */
export function parseRequest(body: Body, values: Values): ParsedRequest {
  if (body.type === "quorum.members") return { kind: "members" };
  if (body.type === "quorum.change") return parseMemberChange(body);
  const fields = body.type === "read" ? [] : values.changes.get(body.type);
  if (!fields) {
    const known = ["read", ...values.changes.keys(), "quorum.members", "quorum.change"].join(", ");
    return refused(10, `these settings do not support '${body.type}'; use one of: ${known}`);
  }
  const missing = ["key", ...fields].find((field) => body[field] === undefined);
  if (missing !== undefined) return refused(12, `'${body.type}' needs a field '${missing}'`);
  const key = canonicalJson(body.key ?? null);
  return { kind: body.type === "read" ? "read" : "change", key };
}

function parseMemberChange(body: Body): ParsedRequest {
  const change = memberChangeSchema.safeParse(body);
  if (change.success) return { kind: "change-members", ...change.data };
  return refused(12, "'quorum.change' takes lists of nodes: 'add', 'remove' or both");
}

function refused(code: number, text: string): ParsedRequest {
  return { kind: "refused", reply: errorReply(code, text) };
}
