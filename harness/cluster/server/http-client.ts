import http from "node:http";
import { traceparent } from "../../client/correlation.ts";
import { UsageError } from "../../core/errors.ts";
import { isServedStatus } from "../../core/history/served.ts";
import { unknownName } from "../../core/unknown-name.ts";
import { type Json, tryParseJson } from "../../core/values/json.ts";
import { hideLongIntegers, jsonWithBigints } from "../../core/values/long-integers.ts";
import type { ServerEndpoint } from "./endpoint.ts";
import { NOT_LEADER, nodeAt } from "./leader-hint.ts";
import { answerIn, foundIn } from "./response-body.ts";
import { DefiniteFailure } from "./server-client.ts";

type Headers = Readonly<Record<string, string>>;

/** A response to a request of {@link httpClient}. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly text: string;
  /** The parsed body, or undefined if it is not JSON. Integers beyond 2^53 are strings, so that no digit is lost. */
  // biome-ignore lint/suspicious/noExplicitAny: like JSON.parse, so that users can read fields without a cast.
  readonly json: any;
}

/** Options for all requests of a client. Each request can override them. */
export interface HttpClientOptions {
  readonly headers?: Headers;
  /**
   * Decides what a response means: `ok`, `fail` if the request definitely had no effect, or `info` if that is unknown.
   * Return undefined for the default: 2xx is `ok`, 4xx other than 408 and 499 is `fail`, and all others are `info`.
   * An ambiguous 2xx response, such as 202 for `write`, is also `info`.
   */
  readonly outcome?: (response: HttpResponse) => "ok" | "fail" | "info" | undefined;
  /** Decides the same for an error without a response. Default: `fail` if no connection was made, otherwise `info`. */
  readonly errorOutcome?: (
    error: Error & { readonly code?: string },
  ) => "fail" | "info" | undefined;
  /**
   * Recognizes a node that did nothing because it is not the leader. Return the leader's name, address or URL, or null if
   * that is unknown, and undefined for all other errors. Default: the status 421, another 4xx that says "not the leader",
   * and 307 or 308 to another node.
   */
  readonly leader?: (response: HttpResponse) => string | null | undefined;
}

/** One HTTP request to the client's node. */
export interface HttpRequest extends HttpClientOptions {
  /** Default: POST if there is a body, otherwise GET. */
  readonly method?: string;
  /** The path and the query, such as `/orders?limit=10`. */
  readonly path: string;
  readonly json?: unknown;
  readonly form?: Readonly<Record<string, string | number | boolean>>;
  readonly text?: string;
  /** Reads the operation's result from a successful response. Default: the JSON body, or else the text. */
  readonly result?: (response: HttpResponse) => unknown;
}

/** A function for each request of a workload. The names below are those of the built-in workloads. */
export interface HttpRoutes {
  readonly submit?: (id: number) => HttpRequest;
  readonly reserve?: (item: number, id: number) => HttpRequest;
  readonly stock?: (item: number, capacity: number) => HttpRequest;
  // biome-ignore lint/suspicious/noExplicitAny: the workload decides what the arguments are.
  readonly [name: string]: ((...values: any[]) => HttpRequest) | undefined;
}

/** The client that {@link httpClient} builds. Its results come from the network, so they have no static type. */
export type HttpClient<Names extends PropertyKey> = new (
  endpoint: ServerEndpoint,
  // biome-ignore lint/suspicious/noExplicitAny: each method must fit the signature that its workload expects.
) => { readonly [Name in Names]: (...values: any[]) => Promise<any> };

/**
 * Builds a client from functions that map each request of a workload to an HTTP request.
 * @throws UsageError if a route is not a function.
 */
export function httpClient<Routes extends HttpRoutes>(
  routes: Routes & HttpRoutes,
  options: HttpClientOptions = {},
): HttpClient<keyof Routes> {
  assertKnown("option of httpClient", options, CLIENT_OPTIONS);
  class Client {
    // Unlike fetch, node:http is cheap enough for a hunt, and it never resends a request.
    readonly #agent = new http.Agent({ keepAlive: true });
    readonly #endpoint: ServerEndpoint;

    constructor(endpoint: ServerEndpoint) {
      this.#endpoint = endpoint;
    }

    close(): void {
      this.#agent.destroy();
    }

    static {
      for (const [name, route] of Object.entries(routes)) {
        if (typeof route !== "function")
          throw new UsageError(`The route ${name} of httpClient is not a function`, {
            hint: `Write ${name}: (value) => ({ method: "POST", path: "/${name}", json: { value } }).`,
          });
        const method = function (this: Client, ...values: Json[]) {
          return call(name, route(...values), options, this.#endpoint, this.#agent);
        };
        // The number of parameters tells `write(key, value)` from a user-defined `write(argument)`.
        Object.defineProperty(method, "length", { value: route.length });
        Reflect.set(Client.prototype, name, method);
      }
    }
  }
  return Client as unknown as HttpClient<keyof Routes>;
}

const CLIENT_OPTIONS = ["headers", "outcome", "errorOutcome", "leader"];
const REQUEST_OPTIONS = [...CLIENT_OPTIONS, "method", "path", "json", "form", "text", "result"];
const READ_ONLY_METHODS = ["GET", "HEAD"];
/** A server or a proxy gave up waiting, so the handler may still run. */
const TIMEOUT_STATUSES = [408, 499];
const SHOWN_CHARACTERS = 200;
const UTF8 = new TextDecoder();
/** Spares most other texts the cost of a syntax error. */
const JSON_START = /^\s*[-\d"[{tfn]/;

/** For these requests of built-in workloads, some error statuses are regular results. */
const REFUSALS: Readonly<Record<string, { statuses: readonly number[]; result: Json }>> = {
  read: { statuses: [404], result: null },
  dequeue: { statuses: [404], result: null },
  cas: { statuses: [404, 409, 412], result: false },
  "ranges create": { statuses: [409, 412], result: false },
  "ranges delete": { statuses: [404], result: false },
  reserve: { statuses: [409, 410, 422], result: false },
};

/** The requests of built-in workloads that change state, even if they are sent as GET. */
const UPDATES = [
  "submit",
  "enqueue",
  "stock",
  "reserve",
  "write",
  "cas",
  "add",
  "remove",
  "ranges create",
  "ranges delete",
];
/** These only hand work over, so the status 202 confirms them. */
const SUBMISSIONS = ["submit", "enqueue"];
const ACCEPTED = 202;
const MISDIRECTED = 421;
/** Other redirects can follow a request that took effect. */
const REDIRECTS = [307, 308];

async function call(
  route: string,
  request: HttpRequest,
  options: HttpClientOptions,
  endpoint: ServerEndpoint,
  agent: http.Agent,
): Promise<unknown> {
  assertKnown(`field of the request ${route}`, request, REQUEST_OPTIONS);
  // Users' own workloads often have requests named create and delete, with other meanings.
  const inWorkload = `${endpoint.workload} ${route}`;
  const name = UPDATES.includes(inWorkload) ? inWorkload : route;
  const { errorOutcome = options.errorOutcome, outcome = options.outcome, path } = request;
  const { body, type } = bodyOf(request);
  const method = request.method?.toUpperCase() ?? (body === undefined ? "GET" : "POST");
  const isReadOnly = READ_ONLY_METHODS.includes(method) && ![...UPDATES, "dequeue"].includes(name);
  const trace = traceparent();
  const headers = {
    ...(type && { "content-type": type }),
    ...(trace && { traceparent: trace }),
    ...options.headers,
    ...request.headers,
  };
  const failure = (kind: "fail" | "info", what: string, served: boolean | undefined): Error =>
    kind === "fail"
      ? new DefiniteFailure(`${method} ${path}: ${what}`, { served })
      : new Error(`${method} ${path}: ${what}`);
  const { host, port } = endpoint;
  const response = await send({ agent, host, port, method, path, headers }, body).catch((error) => {
    const wasNotSent = error.syscall === "connect" || error.syscall === "getaddrinfo";
    const usual = wasNotSent || isReadOnly ? "fail" : "info";
    throw failure(errorOutcome?.(error) ?? usual, error.message, false);
  });
  const { status, text } = response;
  const chosen = outcome?.(response);
  const shown = `${status} ${text.slice(0, SHOWN_CHARACTERS)}`.trim();
  // A success may name the leader too, and resending it would execute the request twice.
  if (chosen === "fail" || (chosen === undefined && status >= 300)) {
    const { leader: leaderOf = options.leader } = request;
    const leader = leaderOf ? leaderOf(response) : redirectOf(response, endpoint);
    if (leader !== undefined)
      throw new DefiniteFailure(`${method} ${path}: ${shown}`, { leader, served: false });
  }
  const refusal = Object.hasOwn(REFUSALS, name) ? REFUSALS[name] : undefined;
  if (chosen === undefined && refusal?.statuses.includes(status)) return refusal.result;
  const kind = chosen ?? outcomeOf(status, isReadOnly);
  if (kind !== "ok") throw failure(kind, shown, isServedStatus(status));
  if (request.result) return request.result(response);
  const result = resultOf(name, response, chosen === "ok");
  if (result !== undefined) return result;
  throw new Error(
    `${method} ${path}: ${shown} is ambiguous. Say what it means with the option result`,
  );
}

function redirectOf(
  { headers, status, text }: HttpResponse,
  { name, nodes }: ServerEndpoint,
): string | null | undefined {
  const saysSo = outcomeOf(status, false) === "fail" && NOT_LEADER.test(text);
  if (status === MISDIRECTED || saysSo) return nodeAt(String(headers.location ?? text), nodes);
  const target = REDIRECTS.includes(status) && nodeAt(String(headers.location), nodes);
  return target && target !== name ? target : undefined;
}

/**
 * The default result of a successful response, or undefined if the response leaves the outcome open.
 * @param isVouchedFor whether the user's `outcome` said `ok`.
 */
function resultOf(
  name: string,
  { json, status, text }: HttpResponse,
  isVouchedFor: boolean,
): Json | undefined {
  const body = json === undefined ? text || null : json;
  if (!UPDATES.includes(name)) return body;
  if (status === ACCEPTED && !SUBMISSIONS.includes(name) && !isVouchedFor) return undefined;
  const answer = answerIn(json === undefined ? text : json, status);
  const isNegative = answer === "no" || answer === "error";
  if (name === "ranges delete" && (!isNegative || isVouchedFor || body === false))
    return foundIn(body);
  const isYesOrNo = ["cas", "reserve", "ranges create"].includes(name);
  if (!isYesOrNo) return isNegative && !isVouchedFor ? undefined : body;
  // A false `cas` claims that nothing changed, which an error does not prove. A false `reserve` is just not counted.
  const isOpen = answer === "unclear" || (answer === "error" && name !== "reserve");
  return isOpen ? undefined : !isNegative;
}

function bodyOf({ form, json, text }: HttpRequest): { body: string | undefined; type?: string } {
  if (json !== undefined) return { body: jsonWithBigints(json), type: "application/json" };
  if (form === undefined) return { body: text };
  const fields = Object.entries(form).map(([key, it]): [string, string] => [key, String(it)]);
  return { body: String(new URLSearchParams(fields)), type: "application/x-www-form-urlencoded" };
}

/** Reads with events, which cost a fraction of a stream's async iterator. */
function send(options: http.RequestOptions, body?: string): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const read = (response: http.IncomingMessage): void => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk) => chunks.push(chunk)).on("error", reject);
      response.on("end", () => {
        const { headers, statusCode: status = 0 } = response;
        const text = UTF8.decode(Buffer.concat(chunks));
        resolve({ status, headers, text, json: jsonIn(hideLongIntegers(text, "")) });
      });
    };
    http.request(options, read).on("error", reject).end(body);
  });
}

/** The value of a JSON text, or undefined if the text is not JSON. */
export function jsonIn(text: string): Json | undefined {
  return JSON_START.test(text) ? tryParseJson(text) : undefined;
}

function outcomeOf(status: number, isReadOnly: boolean): "ok" | "fail" | "info" {
  if (status >= 200 && status < 300) return "ok";
  const isRefused = status >= 400 && status < 500 && !TIMEOUT_STATUSES.includes(status);
  return isRefused || isReadOnly ? "fail" : "info";
}

function assertKnown(what: string, given: object, known: readonly string[]): void {
  const unknown = Object.keys(given).find((key) => !known.includes(key));
  if (unknown !== undefined) throw unknownName(what, unknown, known);
}
