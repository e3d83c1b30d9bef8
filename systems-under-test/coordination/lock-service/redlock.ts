import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import type { Env, Request } from "../../../harness/node/program.ts";
import { jsonSchema } from "../../kit/building-blocks/json-schema.ts";
import { Peers } from "../../kit/peers.ts";
import { requestName } from "../../kit/recent-requests.ts";
import type { LockSetup, LockTable } from "./lock-table.ts";

/** The lock and the client request that a message refers to. */
const about = { key: jsonSchema, client: z.string(), id: z.number() };

/** The messages between nodes with `kind=redlock`. */
const messageSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("take"), ...about }),
  z.object({ type: z.literal("taken"), ...about, isGiven: z.boolean() }),
  z.object({ type: z.literal("drop"), ...about }),
]);

type LockMessage = Readonly<z.infer<typeof messageSchema>>;

interface Attempt {
  readonly request: Request;
  readonly startedAtMs: number;
  readonly given: Set<NodeId>;
  readonly refused: Set<NodeId>;
}

/**
 * Redlock, as described in "Distributed Locks with Redis". Each node keeps its own locks, and a client holds a lock if
 * a majority grants it in time. Here the node that receives the request plays the role of the Redis client.
 */
export class Redlock {
  readonly peers: Peers<LockMessage>;
  readonly #env: Env;
  readonly #setup: LockSetup;
  readonly #validityMs: number;
  readonly #attempts = new Map<string, Attempt>();

  constructor(env: Env, setup: LockSetup, table: LockTable, validityMs: number) {
    this.#env = env;
    this.#setup = setup;
    this.#validityMs = validityMs;
    this.peers = new Peers(env, messageSchema, {
      take: (from, { client, id, key }) =>
        table.take(key, { client, id }, (token) =>
          this.peers.send(from, { type: "taken", key, client, id, isGiven: token !== null }),
        ),
      taken: (from, response) => this.#onResponse(from, response),
      drop: (_, { client, id, key }) => table.release(key, { client, id }, () => {}),
    });
  }

  acquire(request: Request): void {
    const name = requestName(request);
    if (this.#attempts.has(name)) return;
    const startedAtMs = this.#env.clock.monotonic();
    this.#attempts.set(name, {
      request,
      startedAtMs: startedAtMs,
      given: new Set(),
      refused: new Set(),
    });
    this.#env.setTimer(name, this.#setup.settings.answerMs);
    this.#broadcast("take", request);
  }

  release(request: Request): void {
    this.#broadcast("drop", request);
    this.#env.reply(request, { type: "release_ok" });
  }

  /** Nodes that have not responded by now count as refusals. */
  onTimer(name: string): void {
    const attempt = this.#attempts.get(name);
    if (attempt === undefined) return;
    const { given, refused } = attempt;
    const isMajorityOfSome =
      this.#setup.bugs.has("majority-of-the-reachable") &&
      2 * given.size > given.size + refused.size;
    this.#end(name, attempt, isMajorityOfSome);
  }

  #onResponse(
    from: NodeId,
    { client, id, isGiven }: LockMessage & { readonly type: "taken" },
  ): void {
    const name = requestName({ client, id, body: { type: "acquire" } });
    const attempt = this.#attempts.get(name);
    if (attempt === undefined) return;
    const { given, refused } = attempt;
    (isGiven ? given : refused).add(from);
    const majority = Math.floor((this.#env.peers.length + 1) / 2) + 1;
    if (given.size >= majority) this.#end(name, attempt, true);
    else if (refused.size >= majority) this.#end(name, attempt, false);
  }

  #end(name: string, { startedAtMs, request }: Attempt, isGiven: boolean): void {
    this.#attempts.delete(name);
    this.#env.clearTimer(name);
    const isInTime = this.#env.clock.monotonic() - startedAtMs < this.#validityMs;
    if (isGiven && isInTime) {
      this.#env.reply(request, { type: "acquire_ok", lease_ms: this.#validityMs });
      return;
    }
    // Use a higher ID, because a release only frees locks granted under a lower one.
    this.#broadcast("drop", { ...request, id: request.id + 0.5 });
    const text = "a majority did not grant this lock in time";
    this.#env.reply(request, { type: "error", code: 22, text });
  }

  #broadcast(type: "take" | "drop", { body, client, id }: Request): void {
    const key: Json = body.key ?? null;
    for (const node of [this.#env.self, ...this.#env.peers])
      this.peers.send(node, { type, key, client, id });
  }
}
