import type * as Library from "@platformatic/kafka";
import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import { DefiniteFailure } from "../../../harness/cluster/server/server-client.ts";
import { messageOf } from "../../../harness/core/errors.ts";
import { NS_PER_MS } from "../../../harness/core/ids.ts";
import { createRealClock } from "../../../harness/core/time/real-clock.ts";
import { sleep } from "../../../harness/core/time/waiting.ts";
import { metadataOf } from "./metadata.ts";
import { brokerIdOf, REPLICATION_FACTOR } from "./start.ts";

/** Together, these two are shorter than the system's `callTimeout`. */
const REQUEST_TIMEOUT_MS = 1_500;
const RETRY_PERIOD_MS = 1_200;
const FIRST_BACKOFF_MS = 20;
const COORDINATOR_TYPES = { group: 0, transaction: 1 };

/** The receiver of a request: the client's own node, the leader of a key's topic, or a coordinator. */
export type Target =
  | readonly [kind: "home"]
  | readonly [kind: "leader" | "group" | "transaction", key: string];

type Request<Response> = (
  kafka: typeof Library,
  connection: Library.Connection,
) => Promise<Response>;

/** An error code in a broker's response. */
export class BrokerError extends Error {
  readonly code: string;
  readonly isRetriable: boolean;
  /** Other errors, even NOT_LEADER_OR_FOLLOWER, can come after the leader has appended the message. */
  readonly definite: boolean;
  readonly served = false;
  /** The id that comes with MEMBER_ID_REQUIRED. */
  readonly memberId: string;

  constructor({ apiId, canRetry, memberId = "" }: Library.ProtocolError) {
    super(apiId);
    this.code = apiId;
    this.isRetriable = canRetry || apiId === "CONCURRENT_TRANSACTIONS";
    this.definite = apiId === "NOT_ENOUGH_REPLICAS";
    this.memberId = memberId;
  }
}

/** Each key has its own topic, with one partition. */
export function topicOf(key: string): string {
  return `key-${key}`;
}

/**
 * One client's connections. It sends the library's raw requests, because the library's producer retries on its own, and
 * connects to advertised addresses, which exist only inside the nodes' network.
 */
export class Brokers {
  readonly #endpoint: ServerEndpoint;
  readonly #clock = createRealClock();
  readonly #connections = new Map<number, Library.Connection>();
  /** The broker id of each target, until a request to it fails. */
  readonly #routes = new Map<string, number>();
  #isClosed = false;

  constructor(endpoint: ServerEndpoint) {
    this.#endpoint = endpoint;
  }

  /** Sends a request once. @throws DefiniteFailure if it was not sent, and BrokerError if the broker refused it. */
  async send<Response>(target: Target, request: Request<Response>): Promise<Response> {
    const kafka = await clientHost.importPackage<typeof Library>("@platformatic/kafka");
    let cancelTimeout = () => {};
    try {
      const connection = await this.#connect(kafka, target).catch(notSent);
      return await new Promise<Response>((resolve, reject) => {
        // After the library's own timeout, a connection misreads all later responses.
        const deadline = this.#clock.now() + REQUEST_TIMEOUT_MS * NS_PER_MS;
        cancelTimeout = this.#clock.schedule(deadline, () => {
          reject(new Error(`no response within ${REQUEST_TIMEOUT_MS} ms`));
          connection.socket.destroy();
        });
        request(kafka, connection).then(resolve, reject);
      });
    } catch (thrown) {
      this.#routes.delete(target.join());
      throw thrown instanceof kafka.ResponseError ? new BrokerError(thrown.errors[0]) : thrown;
    } finally {
      cancelTimeout();
    }
  }

  /** Like `send`, but retries as Kafka's producer does. A failure is definite only if that of every attempt was. */
  async sendWithRetries<Response>(target: Target, request: Request<Response>): Promise<Response> {
    const deadline = this.#clock.now() + RETRY_PERIOD_MS * NS_PER_MS;
    let indefinite: unknown;
    for (let backoffMs = FIRST_BACKOFF_MS; ; backoffMs *= 2) {
      try {
        return await this.send(target, request);
      } catch (thrown) {
        const refusal = thrown instanceof BrokerError ? thrown : null;
        if (!(thrown instanceof DefiniteFailure || refusal?.definite)) indefinite = thrown;
        const isLate = this.#clock.now() + backoffMs * NS_PER_MS > deadline;
        if (isLate || this.#isClosed || refusal?.isRetriable === false) throw indefinite ?? thrown;
      }
      await sleep(this.#clock, backoffMs);
    }
  }

  /** A reassignment may have moved the topic since it was created. */
  async isStoredAtHome(key: string): Promise<boolean> {
    const { partitions } = await metadataOf(this.#endpoint);
    const partition = partitions.find(({ topic }) => topic === topicOf(key));
    return (partition?.replicas ?? this.#replicasOf(key)).includes(brokerIdOf(this.#endpoint));
  }

  close(): void {
    this.#isClosed = true;
    for (const { socket } of this.#connections.values()) socket.destroy();
  }

  async #connect(kafka: typeof Library, target: Target): Promise<Library.Connection> {
    const id = this.#routes.get(target.join()) ?? (await this.#find(target));
    const node = this.#endpoint.nodes[id - 1];
    if (node === undefined) throw new Error("LEADER_NOT_AVAILABLE");
    if (this.#isClosed) throw new Error("the client is closed");
    this.#routes.set(target.join(), id);
    let connection = this.#connections.get(id);
    if (connection === undefined || connection.socket.destroyed) {
      connection = new kafka.Connection("faultline", { connectTimeout: REQUEST_TIMEOUT_MS });
      // The pending requests fail too.
      connection.on("error", () => {});
      this.#connections.set(id, connection);
    }
    await connection.connect(node.host, node.port);
    return connection;
  }

  async #find([kind, key]: Target): Promise<number> {
    if (kind === "home") return brokerIdOf(this.#endpoint);
    if (kind === "leader") {
      const { partitions } = await metadataOf(this.#endpoint);
      const partition = partitions.find(({ topic }) => topic === topicOf(key));
      if (partition === undefined) await this.#createTopic(key);
      return partition?.leader ?? -1;
    }
    const { coordinators } = await this.send(["home"], (kafka, connection) =>
      kafka.findCoordinatorV4.api.async(connection, COORDINATOR_TYPES[kind], [key]),
    );
    return coordinators[0]?.nodeId ?? -1;
  }

  /** Consecutive keys prefer consecutive brokers as their leaders, so a fault on any node hits a leader. */
  #replicasOf(key: string): number[] {
    const { length } = this.#endpoint.nodes;
    const first = Buffer.from(key).reduce((sum, byte) => sum + byte, 0);
    const ids = Array.from({ length }, (_, at) => 1 + ((first + at) % length));
    return ids.slice(0, REPLICATION_FACTOR);
  }

  async #createTopic(key: string): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds: this.#replicasOf(key) }];
    const defaults = { numPartitions: -1, replicationFactor: -1, configs: [] };
    const topics = [{ ...defaults, name: topicOf(key), assignments }];
    await this.send(["home"], (kafka, connection) =>
      kafka.createTopicsV7.api.async(connection, topics, REQUEST_TIMEOUT_MS, false),
    );
  }
}

/** Rethrows the error of a step that comes before an operation's own request. */
export function notSent(thrown: unknown): never {
  throw new DefiniteFailure(messageOf(thrown), { served: false });
}
