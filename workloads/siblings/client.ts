import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { errorIn, type HomeOptions, homeClient } from "../../harness/client/exchange.ts";
import { completionOfFailure } from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import { canonicalJson, compareJson, type Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { FINAL_READ } from "../final-reads/rounds.ts";
import { BLIND_WRITE } from "./generator.ts";

/** The context of the client's last read or write of each key, by the key's JSON. */
type Contexts = Map<string, Json>;

/** Sends requests to the home node only. Each write includes the last context of its key. */
export function openSiblingsClient(options: HomeOptions): Client {
  const contexts: Contexts = new Map();
  return homeClient(options, (op) => {
    const key = canonicalJson(op.key ?? null);
    const request = requestOf(op, contexts.get(key) ?? null);
    const changesState = request.type === "write";
    const onReply = (reply: Body): Completion => {
      const success = changesState ? written(reply) : read(reply);
      if (success === undefined) return completionOfFailure(reply, changesState);
      const { context, ...result } = success;
      contexts.set(key, context);
      return { type: "ok", ...result };
    };
    return { request, changesState, onReply };
  });
}

function requestOf({ f, key = null, value }: Invocation, context: Json): Body {
  switch (f) {
    case "read":
    case FINAL_READ:
      return { type: "read", key };
    case "write":
      return { type: "write", key, value, context };
    case BLIND_WRITE:
      return { type: "write", key, value, context: null };
    default:
      throw new UsageError(`The siblings workload does not know the operation '${f}'`);
  }
}

interface Success {
  readonly value?: Json;
  /** The system's opaque record of what the client has observed, or null. */
  readonly context: Json;
}

const writeOkSchema = z.object({
  type: z.literal("write_ok"),
  context: z.json().refine((context) => context !== null, "expected a context"),
});

function written(reply: Body): Success | undefined {
  const ok = writeOkSchema.safeParse(reply).data;
  return ok && { context: ok.context };
}

/** Values need a context, or they could never be overwritten. */
const readOkSchema = z
  .object({
    type: z.literal("read_ok"),
    values: z.array(z.json()),
    context: z.json().default(null),
  })
  .refine(({ values, context }) => values.length === 0 || context !== null);

/** A missing key has no values. Values are sorted for comparison. */
function read(reply: Body): Success | undefined {
  if (errorIn(reply) === "key-does-not-exist") return { value: [], context: null };
  const ok = readOkSchema.safeParse(reply).data;
  return ok && { value: ok.values.toSorted(compareJson), context: ok.context };
}
