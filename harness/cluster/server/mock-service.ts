import http from "node:http";
import { text as textOf } from "node:stream/consumers";
import { messageOf } from "../../core/errors.ts";
import type { MockRequest } from "../../core/history/mock-calls.ts";
import type { HarnessNote, MockFault } from "../../core/history/notes.ts";
import { random, type Seed } from "../../core/random.ts";
import { jsonIn } from "./http-client.ts";
import type { Mock, MockResponse, MockServer } from "./server.ts";

/** Connects the mocks of a run to its history and its workload. */
export interface MockObserver {
  record(note: HarnessNote): void;
  /** The id of the task that a call to the mock `role` belongs to, if any. */
  taskOf(role: string, request: MockRequest): unknown;
}

/** One call in this many gets a fault, until its task has had the most that the mock allows. */
const FAULT_ODDS = 5;
const DELAY_MS = { least: 100, most: 2_000 };
const RECORDED_CHARACTERS = 300;
const REFUSAL: MockResponse = {
  status: 503,
  json: { error: { message: "Temporarily unavailable" } },
};

/** One mock in one run: it responds to calls, injects its faults, and remembers what it has performed. */
export class MockService {
  /** The task of each performed call, in order. */
  readonly effects: string[] = [];
  observer: MockObserver | null = null;
  readonly #role: string;
  readonly #mock: Mock;
  readonly #seed: Seed;
  readonly #responses = new Map<string, Promise<MockResponse>>();
  readonly #attempts = new Map<string, { calls: number; faults: number }>();

  constructor(role: string, mock: Mock, seed: Seed) {
    this.#role = role;
    this.#mock = mock;
    this.#seed = seed;
  }

  /** Creates an HTTP server for the mock. It is not listening yet. */
  createServer(): MockServer {
    // A server that closes idle connections would lose calls beyond the mock's own faults.
    return http.createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
      textOf(incoming).then(
        (text) => this.#serve(requestOf(incoming, text), outgoing),
        // The caller went away in the middle of its request.
        () => outgoing.destroy(),
      );
    });
  }

  async #serve(request: MockRequest, outgoing: http.ServerResponse): Promise<void> {
    try {
      const { delayMs, fault, response } = await this.#handle(request);
      if (fault === "lose-response") outgoing.destroy();
      else if (fault === "delay") setTimeout(() => send(response, outgoing), delayMs).unref();
      else send(response, outgoing);
    } catch (thrown) {
      const message = `The mock ${this.#role} failed on ${request.method} ${request.path}: ${messageOf(thrown)}. Check its respond, and the workload's idOf.`;
      this.observer?.record({ note: "problem", message });
      send({ status: 500, text: message }, outgoing);
    }
  }

  async #handle(
    request: MockRequest,
  ): Promise<{ response: MockResponse; fault: MockFault | null; delayMs: number }> {
    const { method, path, text } = request;
    const task = this.observer?.taskOf(this.#role, request)?.toString() ?? null;
    const key = request.headers[this.#mock.idempotencyHeader ?? ""];
    const { delayMs, fault } = this.#faultFor(task ?? key ?? `${method} ${path} ${text}`);
    const earlier = key === undefined ? undefined : this.#responses.get(key);
    const pending = fault === "refuse" ? REFUSAL : (earlier ?? this.#perform(request, key));
    const response = await pending;
    const { status = 200 } = response;
    const outcome = status >= 400 ? "refused" : earlier ? "repeated" : "performed";
    if (outcome === "performed" && task !== null) this.effects.push(task);
    this.observer?.record({
      note: "call",
      role: this.#role,
      task,
      method,
      path,
      body: text.slice(0, RECORDED_CHARACTERS),
      ...(key !== undefined && { idempotencyKey: key }),
      status,
      outcome,
      ...(fault && { fault }),
    });
    return { response, fault, delayMs };
  }

  /** A call that was refused had no effect, so its key can be used again. */
  #perform(request: MockRequest, key: string | undefined): Promise<MockResponse> {
    const response = (async () => {
      const result = (await this.#mock.respond(request)) ?? {};
      if (key !== undefined && (result.status ?? 200) >= 400) this.#responses.delete(key);
      return result;
    })();
    if (key !== undefined) this.#responses.set(key, response);
    return response;
  }

  /** The choice depends only on the task and its attempt, so it stays the same when shrinking removes other tasks. */
  #faultFor(task: string): { fault: MockFault | null; delayMs: number } {
    const { faults, maxFaultsPerTask } = this.#mock;
    const attempts = this.#attempts.get(task) ?? { calls: 0, faults: 0 };
    this.#attempts.set(task, attempts);
    const stream = random(this.#seed, "mock", this.#role, task, attempts.calls++);
    if (faults.length === 0 || attempts.faults >= maxFaultsPerTask || !stream.chance(1, FAULT_ODDS))
      return { fault: null, delayMs: 0 };
    attempts.faults++;
    return { fault: stream.pick(faults), delayMs: stream.between(DELAY_MS.least, DELAY_MS.most) };
  }
}

function requestOf(
  { headers, method = "GET", url = "/" }: http.IncomingMessage,
  text: string,
): MockRequest {
  const isForm = headers["content-type"]?.startsWith("application/x-www-form-urlencoded");
  return {
    method,
    path: url,
    headers: Object.fromEntries(Object.entries(headers).map(([name, it]) => [name, String(it)])),
    text,
    json: jsonIn(text),
    form: isForm ? Object.fromEntries(new URLSearchParams(text)) : {},
  };
}

function send(
  { headers, json, status = 200, text }: MockResponse,
  outgoing: http.ServerResponse,
): void {
  const type = text === undefined ? "application/json" : "text/plain";
  outgoing.writeHead(status, { "content-type": type, ...headers });
  outgoing.end(text ?? JSON.stringify(json ?? {}));
}
