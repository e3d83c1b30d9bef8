import type { Client, types } from "cassandra-driver";
import {
  DefiniteFailure,
  type ServerClient,
  type ServerEndpoint,
} from "../../../harness/cluster/server/server.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import { connectTo } from "./connection.ts";
import { SETTINGS } from "./settings.ts";

/** Maximum number of attempts when concurrent writes conflict. */
const MAX_TRIES = 5;
/** The error code for too few live replicas to start the operation. */
const UNAVAILABLE = 0x1000;
/** A read at this level first completes any lightweight transactions in progress on its key. */
const SERIAL = 0x0008;
const QUORUM = 0x0004;

const READ = "SELECT value FROM faultline.kv WHERE k = ?";
const WRITE = "UPDATE faultline.kv SET value = ? WHERE k = ?";
const REPLACE = `${WRITE} IF value = ?`;
const CREATE = "INSERT INTO faultline.kv (value, k) VALUES (?, ?) IF NOT EXISTS";

/** Stores each key as a row with a JSON value. Conditional updates use lightweight transactions. */
export class CassandraClient implements ServerClient {
  readonly #endpoint: ServerEndpoint;
  readonly #isConditional: boolean;
  #client: Promise<Client> | null = null;

  constructor(endpoint: ServerEndpoint) {
    this.#endpoint = endpoint;
    this.#isConditional = SETTINGS.read(endpoint.settings).operations === "conditional";
  }

  async read(key: string): Promise<Json> {
    const text = await this.#find(key, this.#isConditional ? SERIAL : QUORUM);
    return text === null ? null : JSON.parse(text);
  }

  async write(key: string, value: Json): Promise<void> {
    const text = JSON.stringify(value);
    // Mixed with lightweight transactions, a plain write can be ordered before a write that it followed.
    if (this.#isConditional) await this.#change(key, () => text);
    else await this.#execute(WRITE, [text, key]);
  }

  async cas(key: string, from: Json, to: Json, createIfMissing: boolean): Promise<boolean> {
    const text = JSON.stringify(to);
    const swapped = await this.#execute(REPLACE, [text, key, JSON.stringify(from)]);
    if (swapped.wasApplied()) return true;
    // If the row exists, the response includes its value.
    if (!createIfMissing || (swapped.first()?.get("value") ?? null) !== null) return false;
    return (await this.#execute(CREATE, [text, key])).wasApplied();
  }

  async add(key: string, element: Json): Promise<void> {
    await this.#change(key, (found) =>
      JSON.stringify([...(found === null ? [] : JSON.parse(found)), element]),
    );
  }

  close(): void {
    this.#client?.then((client) => client.shutdown()).catch(() => {});
    this.#client = null;
  }

  async #change(key: string, next: (found: string | null) => string): Promise<void> {
    for (let tries = 1; tries <= MAX_TRIES; tries++) {
      const found = await this.#find(key, SERIAL);
      const done = await (found === null
        ? this.#execute(CREATE, [next(found), key])
        : this.#execute(REPLACE, [next(found), key, found]));
      if (done.wasApplied()) return;
    }
    throw new DefiniteFailure("too many conflicting writes");
  }

  async #find(key: string, consistency: number): Promise<string | null> {
    return (await this.#execute(READ, [key], consistency)).first()?.get("value") ?? null;
  }

  async #execute(
    text: string,
    values: readonly string[],
    consistency = QUORUM,
  ): Promise<types.ResultSet> {
    this.#client ??= connectTo(this.#endpoint);
    const client = await this.#client.catch((thrown) => {
      this.#client = null;
      throw new DefiniteFailure(`request not sent: ${thrown}`);
    });
    return client.execute(text, [...values], { consistency }).catch((thrown) => {
      // A lightweight transaction can also report UNAVAILABLE in its commit phase, after its proposal was accepted.
      const isConditional = text === CREATE || text === REPLACE;
      throw thrown.code === UNAVAILABLE && !isConditional
        ? new DefiniteFailure(thrown.message)
        : thrown;
    });
  }
}
