import type { NatsConnection } from "nats";
import { DefiniteFailure } from "../../../harness/cluster/server/server.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { TIMEOUT_MS } from "./connection.ts";

/** An element that is not acknowledged within this time can be redelivered. */
const REDELIVERY_NS = 2_000_000_000;
const CONSUMER = "all";
const NO_MESSAGES = "404";

/** Each queue is a stream that deletes consumed messages, with one consumer shared by all clients. */
export class Queues {
  readonly #connection: NatsConnection;
  readonly #replicas: number;
  readonly #known = new Set<string>();

  constructor(connection: NatsConnection, replicas: number) {
    this.#connection = connection;
    this.#replicas = replicas;
  }

  /** Resolves once the stream has acknowledged the element. */
  async put(key: string, json: string): Promise<void> {
    const stream = await this.#streamOf(key);
    const jetstream = this.#connection.jetstream({ timeout: TIMEOUT_MS });
    await jetstream.publish(stream, json);
  }

  async take(key: string): Promise<Json> {
    const stream = await this.#streamOf(key);
    const jetstream = this.#connection.jetstream({ timeout: TIMEOUT_MS });
    try {
      const message = await jetstream.pull(stream, CONSUMER);
      message.ack();
      return message.json();
    } catch (thrown) {
      if ((thrown as { readonly code?: string }).code === NO_MESSAGES) return null;
      throw thrown;
    }
  }

  async #streamOf(key: string): Promise<string> {
    const name = `queue-${key}`;
    if (this.#known.has(name)) return name;
    try {
      const manager = await this.#connection.jetstreamManager({ timeout: TIMEOUT_MS });
      const { AckPolicy, RetentionPolicy } = await import("nats");
      await manager.streams.add({
        name,
        subjects: [name],
        retention: RetentionPolicy.Workqueue,
        num_replicas: this.#replicas,
      });
      await manager.consumers.add(name, {
        durable_name: CONSUMER,
        ack_policy: AckPolicy.Explicit,
        ack_wait: REDELIVERY_NS,
      });
    } catch (thrown) {
      throw new DefiniteFailure(`request not sent: ${thrown}`);
    }
    this.#known.add(name);
    return name;
  }
}
