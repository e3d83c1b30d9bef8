import { correlated } from "../../client/correlation.ts";
import { CLIENT_CLOSED } from "../../client/notify-on-close.ts";
import { TEMPORARILY_UNAVAILABLE, UnusableResult } from "../../client/outcomes.ts";
import { POLL_STREAM } from "../../core/history/watch-stream.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Body, Message } from "../../node/message.ts";
import { answerProxyRequest, PROXY_REQUEST } from "../proxy/client-faults.ts";
import { proxyFor, proxyStateSchema } from "../proxy/client-proxy.ts";
import { withRedirects } from "../proxy/redirect.ts";
import type { PlacedEndpoint, ServerEndpoint } from "./endpoint.ts";
import { leaderIn } from "./leader-hint.ts";
import { isResponse } from "./returned-failures.ts";
import { endpointIn, roleOf } from "./roles.ts";
import type { Server } from "./server.ts";
import {
  administer,
  CHANGE_MEMBERS,
  MAINTENANCE_REQUEST,
  TRANSFER_LEADER_REQUEST,
} from "./server-administration.ts";
import type { DefiniteFailure, ServerClient } from "./server-client.ts";
import { ServerClientPool, textOf } from "./server-client-pool.ts";
import { callClient, errorReply } from "./server-requests.ts";
import { WatchStreams } from "./watch-streams.ts";

const PROBE_TIMEOUT_MS = 1_000;
const PROBE_EVERY_MS = 50;
export const READY_TIMEOUT_MS = 10_000;
export const VERSION_REQUEST = "faultline.version";
const NOT_SUPPORTED = 10;
const CRASH = 13;

/** The parts of a server definition that the adapter needs. */
export type AdaptedServer = Pick<
  Server,
  | "administration"
  | "client"
  | "defaultSettings"
  | "isLeader"
  | "origin"
  | "ready"
  | "readyTimeoutMs"
  | "roles"
  | "runningVersion"
>;

/** Speaks the Maelstrom protocol on behalf of one incarnation of a server node. `init` runs the readiness probe. */
export class ServerAdapter {
  readonly #clock: Clock;
  readonly #server: AdaptedServer;
  readonly #endpoint: ServerEndpoint;
  readonly #placed: PlacedEndpoint;
  readonly #whole: AdaptedServer;
  readonly #clients: ServerClientPool;
  readonly #streams: WatchStreams;
  readonly #closed = new AbortController();

  /** @param server the whole server. The adapter selects the role of the endpoint's node. */
  constructor(clock: Clock, server: AdaptedServer, endpoint: PlacedEndpoint) {
    this.#clock = clock;
    this.#server = roleOf(server, endpoint.name);
    this.#endpoint = endpointIn(server, endpoint);
    this.#placed = endpoint;
    this.#whole = server;
    this.#streams = new WatchStreams(clock);
    this.#clients = new ServerClientPool(this.#server.client, this.#endpoint);
  }

  /** Replies to a message. Never rejects: an exception from the user's client becomes an error reply. */
  async answer({ src, dest, body }: Message): Promise<Message> {
    const reply = await this.#forwarding(() => this.#reply(src, body)).catch((thrown) =>
      replyOfThrown(thrown, this.#placed),
    );
    return { src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id ?? null } };
  }

  close(): void {
    this.#closed.abort();
    this.#streams.close();
    this.#clients.close();
  }

  /** A library that discovers nodes dials their own addresses. */
  #forwarding<T>(work: () => T): T {
    const { isForwarded, nodes } = this.#placed;
    if (!isForwarded) return work();
    const ports = nodes.map(
      ({ address, port }) => [`${address.host}:${address.port}`, port] as const,
    );
    return withRedirects(new Map(ports), work);
  }

  async #reply(src: string, body: Body): Promise<Body> {
    switch (body.type) {
      case "init":
        return this.#init();
      case "faultline.inspect":
        return this.#inspect(body);
      case VERSION_REQUEST:
        return {
          type: `${VERSION_REQUEST}_ok`,
          version: (await this.#server.runningVersion?.(this.#endpoint)) ?? null,
        };
      case CLIENT_CLOSED:
        this.#streams.dismiss(src);
        this.#clients.dismiss(src);
        return { type: `${CLIENT_CLOSED}_ok` };
      case CHANGE_MEMBERS:
      case TRANSFER_LEADER_REQUEST:
      case MAINTENANCE_REQUEST:
        return administer(this.#server.administration, this.#endpoint, body);
      case PROXY_REQUEST:
        return answerProxyRequest(body, this.#placed);
      default:
        return body.proxy ? this.#callThroughProxy(src, body) : this.#call(src, body);
    }
  }

  #call(src: string, body: Body, endpoint?: ServerEndpoint): Promise<Body> {
    if (body.type === POLL_STREAM)
      return this.#streams.poll(src, body, (open) => this.#clients.use(src, body, open, endpoint));
    return correlated(body.traceparent, () =>
      this.#clients.use(src, body, (client) => callInSession(client, body), endpoint),
    );
  }

  async #callThroughProxy(src: string, { proxy: state, ...body }: Body): Promise<Body> {
    const proxy = await proxyFor(proxyStateSchema.parse(state), this.#placed.nodes);
    const endpoint = endpointIn(this.#whole, proxy.endpointOf(this.#placed));
    return proxy.intercept(() => this.#call(src, body, endpoint));
  }

  async #init(): Promise<Body> {
    const { readyTimeoutMs = READY_TIMEOUT_MS } = this.#server;
    const deadline = this.#clock.now() + readyTimeoutMs * NS_PER_MS;
    let last = "returned false";
    while (!this.#closed.signal.aborted && this.#clock.now() < deadline) {
      try {
        if (await this.#probe()) return { type: "init_ok" };
        last = "returned false";
      } catch (thrown) {
        last = textOf(thrown);
      }
      await sleep(this.#clock, PROBE_EVERY_MS, this.#closed.signal);
    }
    return errorReply(
      TEMPORARILY_UNAVAILABLE,
      `not ready within ${readyTimeoutMs / 1_000} s; last readiness probe of ${this.#endpoint.port === 0 ? this.#endpoint.name : this.#endpoint.url}: ${last}`,
    );
  }

  async #probe(): Promise<unknown> {
    // Node.js never frees a signal of AbortSignal.any on which a probe leaves a listener, and that signal holds the whole run.
    const ended = new AbortController();
    const { signal } = ended;
    const end = () => ended.abort();
    const cancel = this.#clock.schedule(this.#clock.now() + PROBE_TIMEOUT_MS * NS_PER_MS, end);
    this.#closed.signal.addEventListener("abort", end);
    try {
      return await unlessAborted(this.#server.ready({ ...this.#endpoint, signal }), signal);
    } finally {
      this.#closed.signal.removeEventListener("abort", end);
      cancel();
    }
  }

  async #inspect({ part }: Body): Promise<Body> {
    const { administration, isLeader } = this.#server;
    if (!isLeader) return errorReply(NOT_SUPPORTED, "the system does not define isLeader");
    const [answer, members] = await Promise.all([
      isLeader(this.#endpoint),
      // A node can be the leader even if it cannot list the members right now.
      part !== "leader" &&
        Promise.resolve(administration?.members?.(this.#endpoint)).catch(() => undefined),
    ]);
    const leader = isResponse(answer) ? answer.ok : answer;
    const view = { role: leader ? "leader" : "follower", leader };
    return { type: "faultline.inspect_ok", view: members ? { ...view, members } : view };
  }
}

function callInSession(client: ServerClient, body: Body): Promise<Body> {
  const { sessionToken } = client;
  if (typeof sessionToken !== "function" || (body.type !== "read" && body.type !== "write"))
    return callClient(client, body);
  const seen = sessionToken.call(client, body.seen ?? null);
  return callClient(client, body).then((it) => ({ ...it, seen: sessionToken.call(client, seen) }));
}

function replyOfThrown(thrown: unknown, { nodes }: PlacedEndpoint): Body {
  if (thrown instanceof UnusableResult)
    return { ...errorReply(CRASH, thrown.message), unusable: true };
  const { definite, served }: Partial<DefiniteFailure> = thrown ?? {};
  if (definite !== true) return errorReply(CRASH, textOf(thrown));
  const reply = errorReply(TEMPORARILY_UNAVAILABLE, textOf(thrown));
  const leader = leaderIn(thrown ?? {}, nodes);
  return {
    ...reply,
    ...(typeof served === "boolean" && { served }),
    ...(leader !== undefined && { leader }),
  };
}

/** Rejects on abort, so that a probe that ignores its signal cannot block startup forever. */
function unlessAborted(work: unknown, signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve, reject) => {
    signal.addEventListener("abort", () => reject(new Error("timed out")), {
      once: true,
    });
    Promise.resolve(work).then(resolve, reject);
  });
}
