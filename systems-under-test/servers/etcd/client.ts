import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import {
  DefiniteFailure,
  type LockGrant,
  type MicroOperation,
  type ServerClient,
} from "../../../harness/cluster/server/server-client.ts";
import type { WatchListener, WatchStream } from "../../../harness/core/history/watch-stream.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { call, compact } from "./call.ts";
import type { EtcdConnection } from "./grpc.ts";
import { boundsOf, decoded, encoded, type KeyValue } from "./keys.ts";
import { EtcdLocks } from "./locks.ts";
import { changesBetween } from "./watching.ts";

interface RangeResponse {
  readonly kvs?: readonly KeyValue[];
}

interface TxnResponse {
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range: RangeResponse }[];
}

/** The revision of a missing key. Every write has a higher revision. */
const ABSENT = "0";
/** etcd's default for `--max-txn-ops`. */
const MAX_TXN_OPERATIONS = 128;

/** Transactions work as in Jepsen's etcd tests: read all keys at one revision, then write only if none has changed. */
export class EtcdClient implements ServerClient {
  readonly #url: string;
  readonly #load: ServerEndpoint["load"];
  readonly #serializable: boolean;
  readonly #locks: EtcdLocks;
  #connection: Promise<EtcdConnection> | undefined;

  constructor({ load, settings, url }: ServerEndpoint) {
    this.#url = url;
    this.#load = load;
    this.#serializable = settings.reads === "serializable";
    this.#locks = new EtcdLocks(url);
  }

  async read(key: string): Promise<Json> {
    const { kvs } = await this.#call<RangeResponse>("range", this.#range(key));
    return valueIn(kvs);
  }

  /** A node serves a transaction by itself if all its reads are serializable. */
  async readReplica(keys: readonly string[]): Promise<readonly Json[]> {
    const values: Json[] = [];
    for (let from = 0; from < keys.length; from += MAX_TXN_OPERATIONS) {
      const found = await this.#readAll(keys.slice(from, from + MAX_TXN_OPERATIONS), true);
      values.push(...[...found.values()].map(valueIn));
    }
    return values;
  }

  async write(key: string, value: Json): Promise<void> {
    await this.#call("put", this.#put(key, value));
  }

  async cas(key: string, from: Json, to: Json, createIfMissing: boolean): Promise<boolean> {
    const isFrom = { key: encoded(key), target: "VALUE", value: encoded(from, this.#load) };
    if (await this.#putIf(isFrom, key, to)) return true;
    return createIfMissing && this.create(key, to);
  }

  create(key: string, value: Json): Promise<boolean> {
    return this.#putIf({ key: encoded(key), target: "CREATE", createRevision: ABSENT }, key, value);
  }

  async delete(key: string): Promise<boolean> {
    const { deleted } = await this.#call<{ deleted?: string }>("deleterange", {
      key: encoded(key),
    });
    return deleted === "1";
  }

  async scan(prefix: string): Promise<Record<string, Json>> {
    const request = { ...boundsOf(prefix), serializable: this.#serializable };
    const { kvs = [] } = await this.#call<RangeResponse>("range", request);
    return Object.fromEntries(kvs.map(({ key, value }) => [decoded(key), decoded(value)]));
  }

  async add(key: string, element: Json): Promise<void> {
    await this.txn([["append", key, element]]);
  }

  async txn(operations: readonly MicroOperation[]): Promise<readonly MicroOperation[]> {
    const keys = [...new Set(operations.map(([, key]) => String(key)))];
    const found = await this.#readAll(keys);
    const values = new Map(keys.map((key) => [key, valueIn(found.get(key))]));
    const done = operations.map((operation) => execute(operation, values));
    const written = operations.filter(([f]) => f !== "r").map(([, key]) => String(key));
    if (written.length === 0) return done;
    const { succeeded = false } = await this.#call<TxnResponse>("txn", {
      compare: keys.map((key) => ({
        key: encoded(key),
        target: "MOD",
        modRevision: found.get(key)?.[0]?.mod_revision ?? ABSENT,
      })),
      success: [...new Set(written)].map((key) => ({
        requestPut: this.#put(key, values.get(key) ?? null),
      })),
    });
    if (succeeded) return done;
    throw new DefiniteFailure("conflict with a concurrent transaction");
  }

  acquire(lock: string): Promise<LockGrant | null> {
    return this.#locks.acquire(lock);
  }

  release(lock: string): Promise<void> {
    return this.#locks.release(lock);
  }

  /** Opens an etcd watch, and closes it after the change that was the latest at the time of the call. */
  async watch(
    key: string,
    after: number | null,
  ): Promise<readonly (readonly [revision: number, value: Json])[] | null> {
    const { kvs: [latest] = [] } = await this.#call<RangeResponse>("range", this.#range(key));
    if (latest === undefined) return [];
    const revision = Number(latest.mod_revision);
    if (after === null) return [[revision, decoded(latest.value)]];
    return revision <= after ? [] : changesBetween(this.#url, key, after + 1, revision);
  }

  async writeBatch(
    batch: readonly (readonly [key: string, value: string | null])[],
    times: number,
  ) {
    const connection = await this.#grpc();
    const write = () => connection.writeBatch(batch);
    const [first] = await Promise.all([write(), ...Array.from({ length: times - 1 }, write)]);
    return first;
  }

  async compact(revision: number): Promise<void> {
    await compact(this.#url, revision);
  }

  async openWatchStream(listener: WatchListener): Promise<WatchStream> {
    return (await this.#grpc()).openWatchStream(listener);
  }

  close(): void {
    this.#locks.close();
    void this.#connection?.then((it) => it.close());
  }

  /** Loaded on first use, because every command loads this file. */
  #grpc(): Promise<EtcdConnection> {
    this.#connection ??= clientHost
      .importOwn(() => import("./grpc.ts"))
      .then((it) => new it.EtcdConnection(this.#url));
    return this.#connection;
  }

  async #putIf(condition: object, key: string, value: Json): Promise<boolean> {
    const request = { compare: [condition], success: [{ requestPut: this.#put(key, value) }] };
    const { succeeded = false } = await this.#call<TxnResponse>("txn", request);
    return succeeded;
  }

  async #readAll(
    keys: readonly string[],
    serializable = this.#serializable,
  ): Promise<ReadonlyMap<string, RangeResponse["kvs"]>> {
    const success = keys.map((key) => ({ requestRange: { key: encoded(key), serializable } }));
    const { responses = [] } = await this.#call<TxnResponse>("txn", { success });
    return new Map(keys.map((key, at) => [key, responses[at]?.response_range.kvs]));
  }

  #put(key: string, value: Json): object {
    return { key: encoded(key), value: encoded(value, this.#load) };
  }

  #range(key: string): object {
    return { key: encoded(key), serializable: this.#serializable };
  }

  #call<Answer>(path: string, request: object): Promise<Answer> {
    return call(this.#url, `kv/${path}`, request);
  }
}

/** Applies a micro-operation to `values` and returns its result. */
function execute([f, key, value]: MicroOperation, values: Map<string, Json>): MicroOperation {
  const name = String(key);
  const before = values.get(name) ?? null;
  if (f === "r") return [f, key, before];
  values.set(name, f === "append" ? [...((before ?? []) as readonly Json[]), value] : value);
  return [f, key, value];
}

function valueIn(found: RangeResponse["kvs"]): Json {
  const [first] = found ?? [];
  return first ? decoded(first.value) : null;
}
