import type { RowResult, RowStatement } from "../../core/history/row-statements.ts";
import type { WatchListener, WatchStream } from "../../core/history/watch-stream.ts";
import type { Json } from "../../core/values/json.ts";
import type { ServerEndpoint } from "./endpoint.ts";

/** `["r", key, null]`, `["w", key, value]` or `["append", key, element]`, as in Maelstrom. */
export type MicroOperation = readonly [f: string, key: Json, value: Json];

/**
 * A client of one node, with one method for each request type that it supports. If a call throws or times out, its
 * outcome is unknown. To report that a call definitely had no effect, throw {@link DefiniteFailure} or any error with
 * `definite: true`. A result of the wrong type makes the verdict UNKNOWN.
 */
export interface ServerClient {
  /** Returns null or undefined if the key does not exist. */
  read?(key: string): Promise<Json | undefined>;
  write?(key: string, value: Json): Promise<unknown>;
  /**
   * Sets the value to `to` if it is currently `from`. Otherwise changes nothing and returns false.
   * @param createIfMissing also set the key if it does not exist.
   */
  cas?(key: string, from: Json, to: Json, createIfMissing: boolean): Promise<boolean>;
  /** Deletes the key, if it exists. Returns nothing, or whether it did: true or 1, or else false or 0. */
  delete?(key: string): Promise<unknown>;
  /** Writes the value if the key does not exist. Otherwise changes nothing and returns false. */
  create?(key: string, value: Json): Promise<boolean>;
  /** Returns all keys that start with the prefix, with their values. Null means none. */
  scan?(prefix: string): Promise<Readonly<Record<string, Json>>>;
  /** Executes the operations as one transaction, and returns them with the values of the reads filled in. */
  txn?(operations: readonly MicroOperation[]): Promise<readonly MicroOperation[]>;
  /** Executes the statements as one transaction, and returns one result for each. */
  rows?(statements: readonly RowStatement[]): Promise<readonly RowResult[]>;
  /** Adds an element to a set, or a number to a counter. */
  add?(key: string, value: Json): Promise<unknown>;
  /** Adds an element to a queue. Resolve only once its delivery is guaranteed. */
  enqueue?(key: string, element: Json): Promise<unknown>;
  /** Removes and returns the next element of a queue, or null if the queue is empty. */
  dequeue?(key: string): Promise<Json>;
  /** Removes an element from a set. */
  remove?(key: string, element: Json): Promise<unknown>;
  /** Acquires a lock. If another client holds it, changes nothing and returns null. */
  acquire?(lock: string): Promise<LockGrant | null>;
  /** @param token the fencing token from `acquire`, or null if the lock has none. */
  release?(lock: string, token: number | null): Promise<unknown>;
  /**
   * Returns all changes to a key after revision `after`, up to the time of the call, as ordered `[revision, value]`
   * pairs. If `after` is null, returns only the current state. Returns null if those changes are no longer retained.
   */
  watch?(
    key: string,
    after: number | null,
  ): Promise<readonly (readonly [revision: number, value: Json])[] | null>;
  /**
   * Writes all keys at one revision. A null value deletes. `missing` lists the keys to delete that did not exist.
   * @param times how often to send the write, concurrently. It only adds load, so a client may ignore it.
   */
  writeBatch?(
    batch: readonly (readonly [key: string, value: string | null])[],
    times: number,
  ): Promise<{ readonly revision: number; readonly missing: readonly string[] }>;
  /** Discards the revisions before `revision`. */
  compact?(revision: number): Promise<unknown>;
  openWatchStream?(listener: WatchListener): WatchStream | Promise<WatchStream>;
  /**
   * For `--audit`: returns this node's own copy of each key, without asking another node. A value is as for `read`, or
   * false if the node is not meant to store the key.
   */
  readReplica?(keys: readonly string[]): Promise<readonly (Json | undefined)[]>;
  /**
   * For guarantees that depend on a token, such as the last position that a session has seen. The `sessions` workload
   * opens a client for each node, and passes the token between them by calling this before and after each request.
   * @param seen the session's latest token, or null.
   * @returns the later of that token and the client's own.
   */
  sessionToken?(seen: Json): Json;
  /** Called when the client's process is retired: after an operation times out, or at the end of the run. */
  close?(): void;
}

/** The result of acquiring a lock. */
export interface LockGrant {
  /** A fencing token, higher than that of every earlier holder, so a resource can reject them. Default: none. */
  readonly token?: number | undefined;
  /** The lease duration. Default: the client holds the lock until it releases it. */
  readonly leaseMs?: number | undefined;
}

/** The methods of the class, or of the object that `open` returns, determine the supported requests. */
export type ServerClients =
  | (new (
      endpoint: ServerEndpoint,
    ) => ServerClient)
  | {
      readonly open: (endpoint: ServerEndpoint) => ServerClient | Promise<ServerClient>;
      /** The names of the methods. Default: those that the source of `open` shows. */
      readonly methods?: readonly string[];
    };

/** Throw this from a client when the operation definitely had no effect. */
export class DefiniteFailure extends Error {
  readonly definite = true;
  /**
   * True if the system works and rejected the request because of its data, such as an item that is sold out. False if
   * the system was unavailable. Default: unknown, so the failure shows neither that it recovered nor that it did not.
   */
  readonly served: boolean | undefined;
  /**
   * Set this if the node is not the leader: to the leader's name, address or URL, or to null if that is unknown.
   * Faultline then resends the request. Default: null if the message says "not the leader".
   */
  readonly leader: string | null | undefined;

  constructor(message: string, options?: Partial<Pick<DefiniteFailure, "leader" | "served">>) {
    super(message);
    this.leader = options?.leader;
    this.served = options?.served;
    this.name = "DefiniteFailure";
  }
}
