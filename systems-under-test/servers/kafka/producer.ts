import type * as Library from "@platformatic/kafka";
import { assert } from "../../../harness/core/assert.ts";
import { type Brokers, notSent, type Target, topicOf } from "./brokers.ts";

const ACKS = { all: -1, "1": 1 };
/** How long a leader waits for its followers. This leaves time for a retry. */
const REPLICATION_TIMEOUT_MS = 800;
/** An abandoned transaction blocks consumers for this long, so it must end before the final reads. */
const TRANSACTION_TIMEOUT_MS = 3_000;

export interface ProducerOptions {
  readonly acks: keyof typeof ACKS;
  readonly isIdempotent: boolean;
  readonly transactionalId?: string;
  /** Version 2 of the transaction protocol (KIP-890): each end raises the epoch, and brokers add partitions themselves. */
  readonly bumpsEpoch?: boolean;
}

interface Identity {
  readonly producerId: bigint;
  readonly producerEpoch: number;
  /** The next sequence number of each key. */
  readonly sequences: Map<string, number>;
}

/** Sends one message at a time. With a transactional id, the messages up to each `endTransaction` are a transaction. */
export class Producer {
  readonly #brokers: Brokers;
  readonly #options: ProducerOptions;
  /** Null after any failure, because the broker's sequence numbers and transaction state are then unknown. */
  #identity: Identity | null = null;

  constructor(brokers: Brokers, options: ProducerOptions) {
    this.#brokers = brokers;
    this.#options = options;
  }

  /**
   * @param mayDuplicate retry even without idempotence.
   * @returns the message's offset.
   */
  async append(key: string, json: string, { mayDuplicate = false } = {}): Promise<number> {
    const { acks, bumpsEpoch, isIdempotent, transactionalId } = this.#options;
    const identity = isIdempotent ? (this.#identity ?? (await this.#initialize())) : null;
    this.#identity = null;
    if (identity && transactionalId && !bumpsEpoch)
      await this.#addToTransaction(transactionalId, identity, key);
    const sequence = identity?.sequences.get(key) ?? 0;
    const topic = topicOf(key);
    const records = [{ topic, value: Buffer.from(json) }];
    const send = isIdempotent || mayDuplicate ? "sendWithRetries" : "send";
    const response = await this.#brokers[send](["leader", key], (kafka, connection) =>
      (bumpsEpoch ? produceV12(kafka) : kafka.produceV9.api).async(
        connection,
        ACKS[acks],
        REPLICATION_TIMEOUT_MS,
        records,
        {
          ...identity,
          transactionalId,
          sequences: new kafka.NumericMap([[`${topic}:0`, sequence]]),
        },
      ),
    );
    assert(typeof response === "object", "only acks=0 has no response");
    identity?.sequences.set(key, sequence + 1);
    this.#identity = identity;
    return Number(response.responses[0]?.partitionResponses[0]?.baseOffset);
  }

  /** @returns whether the transaction was committed. After a failed `append`, it is always aborted. */
  async endTransaction(commit: boolean): Promise<boolean> {
    const { bumpsEpoch, transactionalId: id = "" } = this.#options;
    const identity = this.#identity;
    if (identity === null) {
      this.#identity = await this.#initialize();
      return false;
    }
    this.#identity = null;
    const request = [id, identity.producerId, identity.producerEpoch, commit] as const;
    this.#identity = await this.#brokers.sendWithRetries(
      ["transaction", id],
      (kafka, connection) =>
        bumpsEpoch
          ? endTxnV5(kafka).async(connection, ...request)
          : kafka.endTxnV3.api.async(connection, ...request).then(() => identity),
    );
    return commit;
  }

  /** With a transactional id, this also aborts the open transaction and fences its late requests. */
  async #initialize(): Promise<Identity> {
    const { transactionalId: id } = this.#options;
    const target: Target = id === undefined ? ["home"] : ["transaction", id];
    const { producerEpoch, producerId } = await this.#brokers
      .sendWithRetries(target, (kafka, connection) =>
        kafka.initProducerIdV4.api.async(connection, id, TRANSACTION_TIMEOUT_MS, -1n, -1),
      )
      .catch(notSent);
    return { producerId, producerEpoch, sequences: new Map() };
  }

  async #addToTransaction(id: string, identity: Identity, key: string): Promise<void> {
    const topics = [{ name: topicOf(key), partitions: [0] }];
    const transaction = { ...identity, transactionalId: id, verifyOnly: false, topics };
    await this.#brokers.sendWithRetries(["transaction", id], (kafka, connection) =>
      kafka.addPartitionsToTxnV3.api.async(connection, [transaction]),
    );
  }
}

/** The library lacks the requests of protocol 2. This one differs from version 11 only in its number. */
function produceV12({ createAPI, produceV11 }: typeof Library): typeof produceV11.api {
  return createAPI(produceV11.api.key, 12, produceV11.createRequest, produceV11.parseResponse);
}

/** Its response adds the identity for the next transaction. */
function endTxnV5({ createAPI, endTxnV4 }: typeof Library) {
  const parse = (id: number, key: number, version: number, reader: Library.Reader): Identity => {
    endTxnV4.parseResponse(id, key, version, reader);
    return {
      producerId: reader.readInt64(),
      producerEpoch: reader.readInt16(),
      sequences: new Map(),
    };
  };
  return createAPI<Parameters<typeof endTxnV4.createRequest>, Identity>(
    endTxnV4.api.key,
    5,
    endTxnV4.createRequest,
    parse,
  );
}
