import { errorMeaning } from "../../client/outcomes.ts";
import { type Json, membersOf } from "../../core/values/json.ts";
import type { Body } from "../../node/message.ts";
import { clientMethodsOf, UNKNOWN_METHODS } from "./client-methods.ts";
import {
  acquireResult,
  booleanResult,
  deleteResult,
  jsonResult,
  readResult,
  scanResult,
  unusable,
  withoutBigint,
} from "./client-results.ts";
import { throwIfFailed } from "./returned-failures.ts";
import type { ServerClient, ServerClients } from "./server-client.ts";

const RANGE_REQUESTS = ["delete", "create", "scan"] as const;
/** The standard request types. Any other request is passed to the client method of the same name. */
const REQUEST_NAMES = [
  "read",
  "write",
  "cas",
  "txn",
  "add",
  "remove",
  "enqueue",
  "dequeue",
  "generate",
  "acquire",
  "release",
  "watch",
  ...RANGE_REQUESTS,
] as const;
/** Standard requests of these types always have a key. Without a key, they come from a user-defined workload. */
const ALWAYS_KEYED: readonly string[] = ["acquire", "release", "watch", ...RANGE_REQUESTS];
type RequestName = (typeof REQUEST_NAMES)[number];
/**
 * The requests to a log, each with a field that tells it from a user-defined request of the same name. Their methods take
 * the request, and return the fields of the reply.
 */
const LOG_REQUESTS: Readonly<Record<string, string>> = {
  send: "msg",
  poll: "offsets",
  commit_offsets: "offsets",
  list_committed_offsets: "keys",
  produce: "msg",
  fetch: "offset",
  heartbeat: "member",
  end_transaction: "transaction",
  read_log: "key",
};
/** Client methods that a request must never call. */
const NO_REQUESTS: readonly string[] = ["constructor", "close"];

const NOT_SUPPORTED = 10;
const KEY_DOES_NOT_EXIST = 20;
const KEY_ALREADY_EXISTS = 21;
const PRECONDITION_FAILED = 22;

/** The request types that a client supports, determined without opening one. */
export function requestsOf(clients: ServerClients | undefined): readonly string[] {
  if (clients === undefined) return [];
  const assumed =
    "open" in clients && hidesMethods(clients)
      ? ["read", "write", "cas", ...namedIn(String(clients.open), RANGE_REQUESTS)]
      : [];
  return [...new Set([...assumed, ...clientMethodsOf(clients)])].filter(
    (name) => name !== UNKNOWN_METHODS && !NO_REQUESTS.includes(name),
  );
}

/** Whether an `open` function may return methods that its source does not show. */
export function hidesMethods(clients: ServerClients | undefined): boolean {
  if (clients === undefined || !("open" in clients)) return false;
  const methods = clientMethodsOf(clients).filter((name) => !NO_REQUESTS.includes(name));
  return methods.length === 0 || methods.includes(UNKNOWN_METHODS);
}

/** Like {@link requestsOf}, but assumes less of a client that hides its methods. The result only chooses the default workload. */
export function evidentRequestsOf(clients: ServerClients | undefined): readonly string[] {
  if (!(clients && "open" in clients && hidesMethods(clients))) return requestsOf(clients);
  const source = String(clients.open);
  const named = namedIn(source, REQUEST_NAMES);
  return named.includes("cas") || /[{,]\s*\.\.\./.test(source) ? requestsOf(clients) : named;
}

function namedIn(source: string, methods: readonly string[]): readonly string[] {
  return methods.filter((name) => new RegExp(`[{,]\\s*(async\\s+)?${name}\\s*[(:,}]`).test(source));
}

/** Calls the client method for a request and turns its result into a reply. @throws whatever the client throws, or UnusableResult. */
export async function callClient(client: ServerClient, body: Body): Promise<Body> {
  const { type } = body;
  const method = methodOf(client, type);
  if (method === null) {
    const hint = type === "cas" ? ": run with -w sessions" : "";
    return errorReply(NOT_SUPPORTED, `the client has no method '${type}'${hint}`);
  }
  const call = async (...values: unknown[]): Promise<unknown> => {
    const result = await method.apply(client, values);
    await throwIfFailed(result);
    return withoutBigint(result);
  };
  if (Array.isArray(body.arguments))
    return { type: `${type}_ok`, value: ((await call(...body.arguments)) ?? null) as Json };
  const logField = LOG_REQUESTS[type];
  if (logField !== undefined && logField in body && !("value" in body)) {
    const result = await call(body);
    const fields = type === "commit_offsets" ? {} : membersOf(jsonResult(type, result));
    return { ...fields, type: `${type}_ok` };
  }
  if (isUserDefined(client, body))
    return { type: `${type}_ok`, value: ((await call(operand(body.value))) ?? null) as Json };
  return callStandard(client, call, body);
}

async function callStandard(client: ServerClient, call: Method, body: Body): Promise<Body> {
  const [key, type] = [String(body.key), body.type as RequestName];
  switch (type) {
    case "generate": {
      const result = await call(operand(body.value));
      // A user's workload sends a value, and decides itself what a result means.
      if ("value" in body)
        return {
          type: "generate_ok",
          id: (result ?? null) as Json,
          value: (result ?? null) as Json,
        };
      const id = jsonResult(type, result);
      if (id === null) throw unusable(type, result, "an id");
      return { type: "generate_ok", id };
    }
    case "read": {
      const value = readResult(await call(key));
      if (value === null) return errorReply(KEY_DOES_NOT_EXIST, "the key does not exist");
      return { type: "read_ok", value };
    }
    case "write":
    case "enqueue":
      await call(key, operand(body.value));
      return { type: `${type}_ok` };
    case "cas": {
      const createIfMissing = body.create_if_not_exists === true;
      const result = await call(key, operand(body.from), operand(body.to), createIfMissing);
      if (booleanResult(type, result)) return { type: "cas_ok" };
      // Some clients cannot create a key with cas. Report a missing key as such, not as a lost race.
      const isMissing = createIfMissing && readResult(await client.read?.(key)) === null;
      return isMissing
        ? errorReply(KEY_DOES_NOT_EXIST, "the key does not exist")
        : errorReply(PRECONDITION_FAILED, "the key has a different value");
    }
    case "delete": {
      const found = await deleteResult(await client.delete?.(key));
      return { type: "delete_ok", ...(found !== undefined && { found }) };
    }
    case "create":
      return booleanResult(type, await call(key, operand(body.value)))
        ? { type: "create_ok" }
        : errorReply(KEY_ALREADY_EXISTS, "the key exists");
    case "scan":
      return { type: "scan_ok", value: scanResult(await call(key)) };
    case "txn": {
      const result = await call(body.txn);
      if (!Array.isArray(result)) throw unusable(type, result, "the list of micro-operations");
      return { type: "txn_ok", txn: jsonResult(type, result) };
    }
    case "dequeue":
      return { type: "dequeue_ok", value: jsonResult(type, await call(key)) };
    case "add":
    case "remove":
      await call(key, operand(body.element ?? body.delta ?? body.value));
      return { type: `${type}_ok` };
    case "acquire": {
      const grant = acquireResult(await call(key));
      if (grant === null) return errorReply(PRECONDITION_FAILED, "another client holds the lock");
      return { type: "acquire_ok", ...grant };
    }
    case "release":
      await call(key, typeof body.token === "string" ? BigInt(body.token) : operand(body.token));
      return { type: "release_ok" };
    case "watch": {
      const result = await call(key, operand(body.after));
      if (Array.isArray(result)) return { type: "watch_ok", value: jsonResult(type, result) };
      if (result !== null && result !== undefined)
        throw unusable(type, result, "a list of [revision, value], or null");
      // The current state cannot have been discarded, so this null is an empty list, as Go writes it.
      return operand(body.after) === null
        ? { type: "watch_ok", value: [] }
        : errorReply(PRECONDITION_FAILED, "those changes are no longer retained");
    }
  }
}

/** `defineWorkload` sends a value and no key, which no standard request does. */
function isUserDefined(client: ServerClient, body: Body): boolean {
  const { key, type } = body;
  if (!REQUEST_NAMES.some((name) => name === type)) return true;
  if (key !== undefined || type === "generate") return false;
  return ALWAYS_KEYED.includes(type) || ("value" in body && !takesKey(client, body));
}

/** A client with the standard `write(key, value)` or `enqueue(key, element)` serves user-defined requests under one key. */
function takesKey(client: ServerClient, { type, value }: Body): boolean {
  const hasTwoParameters = (name: string) => (methodOf(client, name)?.length ?? 0) > 1;
  if (!["write", "enqueue"].some(hasTwoParameters)) return false;
  if (type === "read" || type === "dequeue") return value === null;
  return ["write", "enqueue", "add", "remove"].includes(type) && hasTwoParameters(type);
}

type Method = (...values: unknown[]) => Promise<unknown>;

function methodOf(client: ServerClient, type: string): Method | null {
  if (NO_REQUESTS.includes(type) || type in Object.prototype) return null;
  const method: unknown = Reflect.get(client, type);
  return typeof method === "function" ? (method as Method) : null;
}

function operand(value: Json | undefined): Json {
  return value ?? null;
}

/** An error reply that includes the protocol's name for the code. */
export function errorReply(code: number, text: string): Body {
  return { type: "error", code, name: errorMeaning(code).name, text };
}
