import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import {
  directRoute,
  type Exchange,
  errorIn,
  type HomeOptions,
  perform,
} from "../../harness/client/exchange.ts";
import { completionOfFailure } from "../../harness/client/outcomes.ts";
import { assertNever } from "../../harness/core/assert.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import { canonicalJson, compareJson, type Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { FINAL_READ } from "../final-reads/rounds.ts";
import type { CrdtType } from "./value-type.ts";

interface CrdtClientOptions extends HomeOptions {
  readonly type: CrdtType;
}

/** The context of the last read of each key, by the key's JSON. */
type Contexts = Map<string, Json>;

/**
 * Sends requests to the home node only. A remove includes the context of the client's last read of the key, if any, and
 * completes with `[element, whether a context was sent]`. Sets are sorted for comparison.
 */
export function openCrdtClient({ callTimeoutMs, home, session, type }: CrdtClientOptions): Client {
  const contexts: Contexts = new Map();
  const route = directRoute(session, home, callTimeoutMs);
  return {
    async invoke(op) {
      const request = requestOf(op, type, contexts);
      if (request.type === "read") return await perform(route, read(request, type, contexts));
      const completion = await perform(route, { request, changesState: true });
      if (request.type !== "remove") return completion;
      return { value: [op.value, request.context !== undefined], ...completion };
    },
    close: () => session.close(),
  };
}

function requestOf(op: Invocation, type: CrdtType, contexts: Contexts): Body {
  const key = op.key ?? null;
  switch (op.f) {
    case "read":
    case FINAL_READ:
      return { type: "read", key };
    case "write":
      return { type: "write", key, value: op.value };
    case "add":
      return type === "g-counter" || type === "pn-counter"
        ? { type: "add", key, delta: op.value }
        : { type: "add", key, element: op.value };
    case "remove": {
      const context = contexts.get(canonicalJson(key));
      const request: Body = { type: "remove", key, element: op.value };
      return context === undefined ? request : { ...request, context };
    }
    default:
      throw new UsageError(`The crdt workload does not know the operation '${op.f}'`);
  }
}

/** A successful read replaces the context of its key. */
function read(request: Body, type: CrdtType, contexts: Contexts): Exchange {
  const key = canonicalJson(request.key ?? null);
  const onReply = (reply: Body): Completion | undefined => {
    const found = reply.type === "read_ok" ? valueIn(reply.value, type) : undefined;
    const value = errorIn(reply) === "key-does-not-exist" ? emptyValue(type) : found;
    if (value === undefined) return completionOfFailure(reply, false);
    const { context = null } = reply;
    if (context === null) contexts.delete(key);
    else contexts.set(key, context);
    return { type: "ok", value };
  };
  return { request, changesState: false, onReply };
}

function emptyValue(type: CrdtType): Json {
  switch (type) {
    case "g-counter":
    case "pn-counter":
      return 0;
    case "g-set":
    case "or-set":
      return [];
    case "lww-register":
      return null;
    default:
      return assertNever(type);
  }
}

const countSchema = z.number().int();
const elementsSchema = z.array(z.json());

/** Undefined if the value does not match the type. */
function valueIn(value: Json | undefined, type: CrdtType): Json | undefined {
  switch (type) {
    case "g-counter":
    case "pn-counter":
      return countSchema.safeParse(value).data;
    case "g-set":
    case "or-set":
      return elementsSchema.safeParse(value).data?.toSorted(compareJson);
    case "lww-register":
      return value;
    default:
      return assertNever(type);
  }
}
