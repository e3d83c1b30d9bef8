import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { type Exchange, errorIn, leaderClient } from "../../harness/client/exchange.ts";
import type { LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { Json, JsonObject } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { orEmpty } from "../or-empty.ts";
import { isFind, rowIn } from "./operations.ts";

const valueSchema = z.object({ tag: z.string(), n: z.number() });
const rowsSchema = orEmpty(z.array(z.tuple([z.number(), valueSchema])), []);

/** Sends each request to the home node, and follows redirects. */
export function openIndexClient(options: LeaderSeekerOptions): Client {
  return leaderClient(options, exchangeOf);
}

function exchangeOf(op: Invocation): Exchange {
  const { f, key = null, value } = op;
  if (isFind(f))
    return {
      request: { type: "find", tag: key },
      changesState: false,
      result: (it) => rowsIn(it, key),
    };
  if (f !== "write")
    return { request: { type: f, key }, changesState: false, result: rowRead, onReply: noRow };
  const result = (reply: Body): Json => ({ ...rowIn(op), ...servedBy(reply) });
  return { request: { type: f, key, value }, changesState: true, result };
}

function rowsIn({ rows }: Body, wanted: Json): Json | undefined {
  const found = rowsSchema.safeParse(rows).data;
  return found?.map(([key, { n, tag }]) => (tag === wanted ? [key, n] : [key, n, tag]));
}

function rowRead(reply: Body): Json | undefined {
  const row = valueSchema.safeParse(reply.value).data;
  return row && { ...row, ...servedBy(reply) };
}

function noRow(reply: Body): Completion | undefined {
  return errorIn(reply) === "key-does-not-exist"
    ? { type: "ok", value: servedBy(reply) }
    : undefined;
}

function servedBy({ shard }: Body): JsonObject {
  return typeof shard === "string" ? { shard } : {};
}
