import type { ChannelModel, ConfirmChannel } from "amqplib";
import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import {
  DefiniteFailure,
  type ServerClient,
} from "../../../harness/cluster/server/server-client.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { paddedJson } from "../load-shapes.ts";
import { SETTINGS } from "./settings.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;

interface Opened {
  readonly connection: ChannelModel;
  readonly channel: ConfirmChannel;
}

/** Uses persistent messages. An enqueue waits for the publisher confirm, and a dequeue acknowledges its message. */
export class RabbitmqClient implements ServerClient {
  readonly #endpoint: ServerEndpoint;
  readonly #kind: string;
  #opened: Promise<Opened> | null = null;

  constructor(endpoint: ServerEndpoint) {
    this.#endpoint = endpoint;
    this.#kind = SETTINGS.read(endpoint.settings).queues;
  }

  async enqueue(key: string, element: Json): Promise<void> {
    const { channel, queue } = await this.#declare(key);
    try {
      channel.sendToQueue(queue, Buffer.from(paddedJson(element, this.#endpoint)), {
        persistent: true,
      });
      await channel.waitForConfirms();
    } catch (thrown) {
      this.close();
      throw thrown;
    }
  }

  async dequeue(key: string): Promise<Json> {
    const { channel, queue } = await this.#declare(key);
    try {
      const message = await channel.get(queue);
      if (message === false) return null;
      channel.ack(message);
      return JSON.parse(message.content.toString());
    } catch (thrown) {
      this.close();
      throw thrown;
    }
  }

  close(): void {
    this.#opened?.then(({ connection }) => connection.close()).catch(() => {});
    this.#opened = null;
  }

  async #declare(
    key: string,
  ): Promise<{ readonly channel: ConfirmChannel; readonly queue: string }> {
    const queue = `${this.#kind}-${key}`;
    try {
      this.#opened ??= open(this.#endpoint);
      const { channel } = await this.#opened;
      const type = this.#kind === "quorum" ? "quorum" : "classic";
      await channel.assertQueue(queue, { durable: true, arguments: { "x-queue-type": type } });
      return { channel, queue };
    } catch (thrown) {
      this.close();
      throw new DefiniteFailure(`request not sent: ${thrown}`);
    }
  }
}

async function open({ host, port }: ServerEndpoint): Promise<Opened> {
  const { connect } = await clientHost.importPackage<typeof import("amqplib")>("amqplib");
  const connection = await connect(`amqp://guest:guest@${host}:${port}`, { timeout: TIMEOUT_MS });
  // The pending request receives the same error.
  connection.on("error", () => {});
  const channel = await connection.createConfirmChannel();
  channel.on("error", () => {});
  return { connection, channel };
}
