import type { Consumer, Producer } from "@platformatic/kafka";
import {
  DefiniteFailure,
  type ServerClient,
  type ServerEndpoint,
} from "../../../harness/cluster/server/server.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { SETTINGS } from "./settings.ts";

/** Shorter than the client's request timeout. */
const TIMEOUT_MS = 900;
const LEADER_ALONE = 1;
const ALL_IN_SYNC = -1;
const PARTITION = 0;
/** The offset that Kafka reports if none has been committed. */
const NO_OFFSET = -1n;
const MAX_BYTES = 1_048_576;

interface Opened {
  readonly consumer: Consumer;
  readonly producer: Producer;
}

/**
 * Each queue is a topic with one partition. All clients share one offset, which is committed after a message is read. A
 * client that reads before that commit receives the same message.
 */
export class KafkaClient implements ServerClient {
  readonly #endpoint: ServerEndpoint;
  readonly #connect: typeof open;
  #opened: Promise<Opened> | null = null;

  /** @param connect replaces the client library in tests. */
  constructor(endpoint: ServerEndpoint, connect = open) {
    this.#endpoint = endpoint;
    this.#connect = connect;
  }

  async enqueue(key: string, element: Json): Promise<void> {
    const { producer } = await this.#open();
    const { acks } = SETTINGS.read(this.#endpoint.settings);
    await producer.send({
      messages: [
        {
          topic: topicOf(key),
          partition: PARTITION,
          value: Buffer.from(JSON.stringify(element)),
        },
      ],
      acks: acks === "all" ? ALL_IN_SYNC : LEADER_ALONE,
    });
  }

  async dequeue(key: string): Promise<Json> {
    const { consumer } = await this.#open();
    try {
      return await consume(consumer, topicOf(key));
    } catch (thrown) {
      // A consumer caches its group coordinator forever. Only a new consumer finds a coordinator that has moved.
      this.close();
      throw thrown;
    }
  }

  close(): void {
    this.#opened
      ?.then(({ consumer, producer }) => Promise.all([consumer.close(true), producer.close()]))
      .catch(() => {});
    this.#opened = null;
  }

  #open(): Promise<Opened> {
    this.#opened ??= this.#connect(this.#endpoint);
    return this.#opened;
  }
}

async function open({ host, name, port }: ServerEndpoint): Promise<Opened> {
  const { Consumer, Producer } = await import("@platformatic/kafka");
  const options = {
    clientId: name,
    bootstrapBrokers: [{ host, port }],
    connectTimeout: TIMEOUT_MS,
    timeout: TIMEOUT_MS,
    retries: 0,
    metadataMaxAge: TIMEOUT_MS,
    autocreateTopics: true,
  };
  const consumer = new Consumer({ ...options, groupId: "faultline", maxWaitTime: 100 });
  // These values identify a client that commits offsets without joining the consumer group.
  consumer.generationId = -1;
  consumer.memberId = "";
  return { consumer, producer: new Producer(options) };
}

async function consume(consumer: Consumer, topic: string): Promise<Json> {
  const position = await nextOffset(consumer, topic).catch(notConsumed);
  if (position === null) return null;
  const found = await messageAt(consumer, topic, position).catch(notConsumed);
  const next = { topic, partition: PARTITION, offset: found.offset + 1n, leaderEpoch: -1 };
  await consumer.commit({ offsets: [next] });
  return JSON.parse(found.text);
}

/** Returns the offset of the next unconsumed message, or null if there is none. */
async function nextOffset(consumer: Consumer, topic: string): Promise<bigint | null> {
  const ends = await consumer.listOffsets({ topics: [topic] });
  const requested = [{ topic, partitions: [PARTITION] }];
  const committed = await consumer.listCommittedOffsets({ topics: requested });
  const position = committed.get(topic)?.[PARTITION] ?? NO_OFFSET;
  const end = ends.get(topic)?.[PARTITION] ?? 0n;
  const next = position === NO_OFFSET ? 0n : position;
  return next < end ? next : null;
}

async function messageAt(
  consumer: Consumer,
  topic: string,
  position: bigint,
): Promise<{ readonly offset: bigint; readonly text: string }> {
  const { topics } = await consumer.metadata({ topics: [topic] });
  const { id: topicId = "", partitions: [{ leader = -1 } = {}] = [] } = topics.get(topic) ?? {};
  const wanted = {
    partition: PARTITION,
    fetchOffset: position,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    partitionMaxBytes: MAX_BYTES,
  };
  const { responses } = await consumer.fetch({
    node: leader,
    topics: [{ topicId, partitions: [wanted] }],
  });
  for (const { firstOffset, records } of responses[0]?.partitions[0]?.records ?? [])
    for (const { offsetDelta, value } of records) {
      const offset = firstOffset + BigInt(offsetDelta);
      if (offset >= position) return { offset, text: String(value) };
    }
  throw new Error(`no message was returned for offset ${position}`);
}

function topicOf(key: string): string {
  return `queue-${key}`;
}

function notConsumed(thrown: unknown): never {
  throw new DefiniteFailure(`no message was consumed: ${thrown}`);
}
