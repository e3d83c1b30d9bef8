import { z } from "zod";
import {
  offsetSchema as offset,
  transactionSchema,
} from "../../harness/checkers/consumer-group/operations.ts";
import { anyValue } from "../../harness/checkers/parse-value.ts";
import type { Client } from "../../harness/client/client.ts";
import type { LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { isUnusable } from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { Json } from "../../harness/core/values/json.ts";
import { orEmpty } from "../or-empty.ts";
import { type Answer, Routes } from "../routes.ts";

/** The timeouts of the first attempt to send a message and of its retries, as fractions of the call timeout. */
const FIRST_TIMEOUT = 1 / 4;
const RETRY_TIMEOUTS = [1 / 2, 1];
/** The route to the node that manages the group and the transactions. No partition has this name. */
const COORDINATOR = "";

const produceOk = z.object({ type: z.literal("produce_ok"), offset: offset.nullable() });
const fetchOk = z.object({
  type: z.literal("fetch_ok"),
  from: offset,
  next: offset,
  end: z.boolean(),
  msgs: orEmpty(z.array(z.tuple([offset, anyValue])), []),
});
const endOk = z.object({ type: z.literal("end_transaction_ok"), committed: z.boolean() });
const heartbeatOk = z.object({
  type: z.literal("heartbeat_ok"),
  generation: z.number(),
  committed: z.boolean(),
  assigned: orEmpty(z.record(z.string(), offset.nullable()), {}),
});

interface GroupClientOptions extends LeaderSeekerOptions {
  /**
   * Whether requests go to the system's own client, which finds leaders and retries by itself. It holds the state of the
   * producer and the member, so all requests go through the home node, one at a time.
   */
  readonly hasOwnClient: boolean;
}

/** A producer that retries, and a member of the consumer group. @param keys the names of all partitions. */
export function openGroupClient(options: GroupClientOptions, keys: readonly string[]): Client {
  return new GroupClient(options, keys);
}

class GroupClient implements Client {
  readonly #options: GroupClientOptions;
  readonly #keys: readonly string[];
  readonly #routes: Routes;
  #sequence = 0;
  #restarts = 0;
  #generation = -1;
  /** The next offset to fetch from each assigned partition. Null: the group has not committed an offset. */
  #positions: Record<string, number | null> = {};

  constructor(options: GroupClientOptions, keys: readonly string[]) {
    this.#options = options;
    this.#keys = keys;
    this.#routes = new Routes(
      options.hasOwnClient ? { ...options, nodes: [options.home] } : options,
    );
  }

  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    switch (f) {
      case "send": {
        const sent = await this.#produce(String(key), value, null);
        if ("failure" in sent) return sent.failure;
        return { type: "ok", value: [sent.reply.offset, value], node: sent.node };
      }
      case "transaction":
        return this.#transact(transactionSchema.parse(value));
      case "poll":
        if (value === "restart") this.#restart();
        return this.#poll();
      case "scan":
        return this.#scan(String(key));
      default:
        throw new UsageError(`The consumer-group workload does not know the operation '${f}'`);
    }
  }

  close(): void {
    this.#options.session.close();
  }

  /** After an indefinite error, a refusal of a retry says nothing about the first attempt. */
  async #produce(
    key: string,
    msg: Json,
    transaction: string | null,
  ): Promise<Answer<z.infer<typeof produceOk>>> {
    const identity = { producer: this.#options.session.id, sequence: ++this.#sequence };
    const request = { type: "produce", key, msg, transaction, ...identity };
    const { callTimeoutMs, hasOwnClient } = this.#options;
    const attempt = (fraction: number) =>
      this.#routes.call(key, request, produceOk, true, Math.ceil(fraction * callTimeoutMs));
    if (hasOwnClient) return attempt(1);
    const first = await attempt(FIRST_TIMEOUT);
    if ("reply" in first || first.failure.type === "fail" || isUnusable(first.failure))
      return first;
    for (const fraction of RETRY_TIMEOUTS) {
      const retry = await attempt(fraction);
      if ("reply" in retry || isUnusable(retry.failure)) return retry;
    }
    return first;
  }

  /** Only this client can commit the transaction, so it definitely fails unless the client asks to commit. */
  async #transact({ commit, sends }: z.infer<typeof transactionSchema>): Promise<Completion> {
    const transaction = `${this.#options.session.id}/${++this.#sequence}`;
    const end = (shouldCommit: boolean) => {
      const request = { type: "end_transaction", transaction, commit: shouldCommit };
      return this.#routes.call(COORDINATOR, request, endOk, shouldCommit);
    };
    const offsets: (number | null)[] = [];
    for (const [key, msg] of sends) {
      const sent = await this.#produce(key, msg, transaction);
      if ("failure" in sent) {
        await end(false);
        return { ...sent.failure, type: "fail" };
      }
      offsets.push(sent.reply.offset);
    }
    const ended = await end(commit);
    if ("failure" in ended) return ended.failure;
    const { node, reply } = ended;
    if (commit && reply.committed) return { type: "ok", value: { sends, commit, offsets }, node };
    const why = commit ? "the transaction timed out" : "the producer aborted the transaction";
    return { type: "fail", error: ["abort", why], node };
  }

  /** The consumer crashes without committing or leaving, and joins again as a new member. */
  #restart(): void {
    this.#restarts++;
    this.#generation = -1;
    this.#positions = {};
  }

  /** Commits what earlier polls returned, which gives at-least-once delivery. Then fetches from each own partition. */
  async #poll(): Promise<Completion> {
    const member = `${this.#options.session.id}/${this.#restarts}`;
    const known = Object.entries(this.#positions).filter(([, at]) => at !== null);
    const offsets = Object.fromEntries(known);
    const generation = this.#generation;
    const request = { type: "heartbeat", member, generation, keys: this.#keys, offsets };
    const beat = await this.#routes.call(COORDINATOR, request, heartbeatOk, false);
    if ("failure" in beat) return beat.failure;
    const { node, reply } = beat;
    if (reply.generation !== generation) this.#positions = reply.assigned;
    this.#generation = reply.generation;
    const from: Record<string, number> = {};
    const msgs: Record<string, Json> = {};
    const failures: Completion[] = [];
    const assigned = Object.entries(this.#positions);
    const fetchOne = async ([key, position]: readonly [string, number | null]) => {
      const fetched = await this.#fetch(key, position);
      if ("failure" in fetched) failures.push(fetched.failure);
      else {
        from[key] = position ?? fetched.reply.from;
        msgs[key] = fetched.reply.msgs;
        this.#positions[key] = fetched.reply.next;
      }
    };
    if (this.#options.hasOwnClient) for (const partition of assigned) await fetchOne(partition);
    else await Promise.all(assigned.map(fetchOne));
    const unusable = failures.find(isUnusable);
    if (unusable) return unusable;
    const [failure] = failures;
    if (failure !== undefined && failures.length === assigned.length) return failure;
    const committed = reply.committed ? offsets : {};
    return { type: "ok", value: { generation: reply.generation, committed, from, msgs }, node };
  }

  /** Reads a whole partition, outside the group. A partial result would look like lost messages, so it fails. */
  async #scan(key: string): Promise<Completion> {
    const all: Json[] = [];
    for (let position = 0; ; ) {
      const fetched = await this.#fetch(key, position);
      if ("failure" in fetched) return fetched.failure;
      const { node, reply } = fetched;
      const { end, msgs, next } = reply;
      all.push(...msgs);
      if (end) return { type: "ok", value: { from: { [key]: 0 }, msgs: { [key]: all } }, node };
      if (next <= position) return { type: "fail", error: "end-not-reached", node };
      position = next;
    }
  }

  #fetch(key: string, position: number | null): Promise<Answer<z.infer<typeof fetchOk>>> {
    return this.#routes.call(key, { type: "fetch", key, offset: position }, fetchOk, false);
  }
}
