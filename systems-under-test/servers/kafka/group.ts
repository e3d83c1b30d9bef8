import { BrokerError, type Brokers, type Target, topicOf } from "./brokers.ts";

/** The shortest session that brokers accept by default. */
const SESSION_TIMEOUT_MS = 6_000;
/** A rebalance drops the members that have not rejoined after this time. It fits into one request. */
const REBALANCE_TIMEOUT_MS = 600;
/** The coordinator passes assignments on without reading them. Ours are JSON lists of keys. */
const PROTOCOL = "faultline";
const REJOIN_ERRORS = ["REBALANCE_IN_PROGRESS", "ILLEGAL_GENERATION", "UNKNOWN_MEMBER_ID"];
/** A client that commits offsets without joining the group. */
const NO_MEMBER = { name: "", id: "", generation: -1 };

export type Offsets = Readonly<Record<string, number>>;

export interface Heartbeat {
  /** Changes when the consumer restarts. */
  readonly member: string;
  readonly generation: number;
  readonly keys: readonly string[];
  readonly offsets: Offsets;
}

export interface Assignment {
  readonly generation: number;
  /** Whether the heartbeat's offsets were committed. */
  readonly committed: boolean;
  readonly assigned: Offsets;
}

/** A client of a consumer group, with Kafka's classic rebalance protocol. */
export class Group {
  readonly #brokers: Brokers;
  readonly #name: string;
  readonly #coordinator: Target;
  #member = NO_MEMBER;

  constructor(brokers: Brokers, name: string) {
    this.#brokers = brokers;
    this.#name = name;
    this.#coordinator = ["group", name];
  }

  /** Returns 0 for a key without a committed offset. */
  async committed(keys: readonly string[]): Promise<Offsets> {
    const topics = keys.map((key) => ({ name: topicOf(key), partitionIndexes: [0] }));
    const group = { groupId: this.#name, memberEpoch: -1, topics };
    const { groups } = await this.#brokers.send(this.#coordinator, (kafka, connection) =>
      kafka.offsetFetchV8.api.async(connection, [group], true),
    );
    const offsetOf = (key: string) =>
      groups[0]?.topics.find(({ name }) => name === topicOf(key))?.partitions[0]?.committedOffset;
    return Object.fromEntries(keys.map((key) => [key, Math.max(0, Number(offsetOf(key) ?? 0))]));
  }

  async commit(offsets: Offsets): Promise<void> {
    const { generation, id } = this.#member;
    const topics = Object.entries(offsets).map(([key, at]) => ({
      name: topicOf(key),
      partitions: [{ partitionIndex: 0, committedOffset: BigInt(at), committedLeaderEpoch: -1 }],
    }));
    await this.#brokers.send(this.#coordinator, (kafka, connection) =>
      kafka.offsetCommitV8.api.async(connection, this.#name, generation, id, null, topics),
    );
  }

  /** Commits the member's offsets, and joins the group again if it is rebalancing. */
  async heartbeat({ generation, keys, member, offsets }: Heartbeat): Promise<Assignment> {
    if (member !== this.#member.name || generation !== this.#member.generation)
      return { ...(await this.#join(member, "", keys)), committed: false };
    const { id } = this.#member;
    let committed = false;
    try {
      await this.commit(offsets);
      committed = true;
      await this.#brokers.send(this.#coordinator, (kafka, connection) =>
        kafka.heartbeatV4.api.async(connection, this.#name, generation, id, null),
      );
      return { generation, committed, assigned: offsets };
    } catch (thrown) {
      // A commit that timed out may still arrive. The next generation fences it, so it cannot undo a later commit.
      this.#member = NO_MEMBER;
      if (!(thrown instanceof BrokerError && REJOIN_ERRORS.includes(thrown.code))) throw thrown;
      return { ...(await this.#join(member, id, keys)), committed };
    }
  }

  /** @param firstId empty for a new member. */
  async #join(name: string, firstId: string, keys: readonly string[]) {
    for (let id = firstId; ; ) {
      try {
        const { generation, own } = await this.#rebalance(id, keys);
        const assigned = await this.committed(own);
        this.#member = { name, id, generation };
        return { generation, assigned };
      } catch (thrown) {
        if (!(thrown instanceof BrokerError)) throw thrown;
        if (thrown.code === "MEMBER_ID_REQUIRED") id = thrown.memberId;
        else if (thrown.code === "UNKNOWN_MEMBER_ID" && id !== "") id = "";
        else if (thrown.code !== "REBALANCE_IN_PROGRESS") throw thrown;
      }
    }
  }

  async #rebalance(id: string, keys: readonly string[]) {
    const group = this.#name;
    const timeouts = [SESSION_TIMEOUT_MS, REBALANCE_TIMEOUT_MS] as const;
    const protocols = [{ name: PROTOCOL, metadata: Buffer.alloc(0) }];
    const joined = await this.#brokers.send(this.#coordinator, (kafka, connection) =>
      kafka.joinGroupV9.api.async(connection, group, ...timeouts, id, null, PROTOCOL, protocols),
    );
    // Only the group's leader receives the members, and divides the keys among them.
    const { generationId: generation, members } = joined;
    const shares = members.map(({ memberId }, turn) => ({
      memberId,
      assignment: Buffer.from(JSON.stringify(keys.filter((_, at) => at % members.length === turn))),
    }));
    const sender = [group, generation, id, null] as const;
    const { assignment } = await this.#brokers.send(this.#coordinator, (kafka, connection) =>
      kafka.syncGroupV5.api.async(connection, ...sender, PROTOCOL, PROTOCOL, shares),
    );
    const own: readonly string[] = JSON.parse(String(assignment));
    return { generation, own };
  }
}
