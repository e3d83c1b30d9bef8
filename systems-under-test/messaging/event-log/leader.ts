import type { Json } from "../../../harness/core/values/json.ts";
import type { Request } from "../../../harness/node/program.ts";
import type { Produced } from "./messages.ts";
import type { Broker, Replica } from "./replica.ts";
import { Replication } from "./replication.ts";
import { isIdempotent, TRANSACTION_TIMEOUT_MS } from "./settings.ts";

/** The maximum number of messages in one reply. */
const FETCH_LIMIT = 200;

/** Serves the producers and consumers of one partition, for one epoch. */
export class Leader {
  readonly epoch: number;
  readonly replication: Replication;
  readonly #broker: Broker;
  readonly #replica: Replica;
  /** Each producer's last message in the log. */
  readonly #producers = new Map<string, { readonly sequence: number; readonly offset: number }>();
  /** The transactions that may be undecided, each with the time at which this leader first saw it. */
  readonly #open = new Map<string, number>();
  #waiting: { readonly request: Request; readonly offset: number }[] = [];

  constructor(broker: Broker, replica: Replica) {
    this.epoch = replica.state.epoch;
    this.#broker = broker;
    this.#replica = replica;
    for (const [offset, { produced }] of replica.log.entries())
      if (produced !== null) this.#remember(produced, offset);
    if (broker.bugs.has("producer-state-lost")) this.#producers.clear();
    this.replication = new Replication(broker, replica, () => this.#acknowledge());
  }

  produce(request: Request, produced: Produced): void {
    const { env, settings } = this.#broker;
    const { nodes, state } = this.#replica;
    const last = isIdempotent(settings) ? this.#producers.get(produced.producer) : undefined;
    const needed = settings.acks === "all" ? Math.min(settings.minInsyncReplicas, nodes.length) : 1;
    if (last?.sequence === produced.sequence) {
      env.note("retry-recognized", { producer: produced.producer });
      this.#waiting.push({ request, offset: last.offset });
      this.#acknowledge();
    } else if (last !== undefined && produced.sequence < last.sequence) {
      env.reply(request, {
        type: "error",
        code: 13,
        text: "the producer has sent a later message",
      });
    } else if (state.inSync.length < needed) {
      const text = `${state.inSync.length} of the required ${needed} replicas are in sync`;
      env.reply(request, { type: "error", code: 11, text });
    } else {
      const offset = this.replication.append(produced);
      this.#remember(produced, offset);
      if (settings.acks === "0") env.reply(request, { type: "produce_ok", offset: null });
      else this.#waiting.push({ request, offset });
    }
  }

  /** With read-committed, a fetch skips aborted messages and stops at the first open one (the last stable offset). */
  fetch(request: Request, offset: number | null): void {
    const { bugs, controller, env, settings } = this.#broker;
    const { highWatermark, log } = this.#replica;
    if (!this.replication.knowsHighWatermark) {
      env.reply(request, { type: "error", code: 11, text: "the new leader is not ready" });
      return;
    }
    const from = offset ?? (bugs.has("reset-to-latest") ? highWatermark : 0);
    const msgs: Json[] = [];
    let next = from;
    for (; next < highWatermark && msgs.length < FETCH_LIMIT; next++) {
      const produced = log[next]?.produced;
      if (!produced) continue;
      const { msg, transaction } = produced;
      const isFiltered = transaction !== null && settings.isolation === "read-committed";
      const isCommitted = isFiltered ? controller.outcomes.get(transaction) : true;
      if (isCommitted === undefined && !bugs.has("read-past-stable-offset")) break;
      if (isCommitted !== false) msgs.push([next, msg]);
    }
    const isEnd = next >= log.length && this.replication.isUnchallenged;
    env.reply(request, { type: "fetch_ok", from, next, msgs, end: isEnd });
  }

  /** Aborts transactions that time out, because an open transaction blocks all later messages. */
  onTick(): void {
    const { controller, env } = this.#broker;
    this.replication.onTick();
    for (const [transaction, sinceMs] of this.#open) {
      if (controller.outcomes.has(transaction)) this.#open.delete(transaction);
      else if (env.clock.monotonic() - sinceMs >= TRANSACTION_TIMEOUT_MS)
        controller.machine.propose({ type: "end_transaction", transaction, commit: false });
    }
  }

  /** The next leader may have the unacknowledged messages, so the error is indefinite. */
  stepDown(): void {
    const text = "the leadership moved before the message was committed";
    for (const { request } of this.#waiting)
      this.#broker.env.reply(request, { type: "error", code: 13, text });
  }

  #remember({ producer, sequence, transaction }: Produced, offset: number): void {
    this.#producers.set(producer, { sequence, offset });
    if (transaction !== null && !this.#open.has(transaction))
      this.#open.set(transaction, this.#broker.env.clock.monotonic());
  }

  #acknowledge(): void {
    if (this.#waiting.length === 0) return;
    const { env, settings } = this.#broker;
    const end = settings.acks === "all" ? this.#replica.highWatermark : this.replication.stored;
    for (const { offset, request } of this.#waiting)
      if (offset < end) env.reply(request, { type: "produce_ok", offset });
    this.#waiting = this.#waiting.filter(({ offset }) => offset >= end);
  }
}
