import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import {
  DefiniteFailure,
  type ServerClient,
} from "../../../harness/cluster/server/server-client.ts";
import { random } from "../../../harness/core/random.ts";
import { canonicalJson, type Json } from "../../../harness/core/values/json.ts";
import { paddedJson } from "../load-shapes.ts";
import { elementText, valueOfText } from "../text-values.ts";
import { Connection } from "./connection.ts";

const ITEM_OR_MISS = /^(?:VALUE \S+ \d+ \d+ (\d+)\r\n([^\r]*)\r\n)?END$/;

/** Stores values as JSON, without an expiry time. Nodes do not know each other, so the hash of a key selects its node. */
export class MemcachedClient implements ServerClient {
  readonly #endpoint: ServerEndpoint;
  readonly #connections = new Map<string, Connection>();
  #isClosed = false;

  constructor(endpoint: ServerEndpoint) {
    this.#endpoint = endpoint;
  }

  async read(key: string): Promise<Json> {
    const [, , text] = await this.#request("gets", key, ITEM_OR_MISS);
    return valueOfText(text);
  }

  async write(key: string, value: Json): Promise<void> {
    if (!(await this.#store("set", key, paddedJson(value, this.#endpoint))))
      throw new Error("the value was not stored");
  }

  create(key: string, value: Json): Promise<boolean> {
    return this.#store("add", key, paddedJson(value, this.#endpoint));
  }

  async cas(key: string, from: Json, to: Json, createIfMissing: boolean): Promise<boolean> {
    const [, version, text] = await this.#request("gets", key, ITEM_OR_MISS);
    const isFrom = version
      ? canonicalJson(valueOfText(text)) === canonicalJson(from)
      : createIfMissing;
    if (!isFrom) return false;
    if (await this.#store(version ? "cas" : "add", key, paddedJson(to, this.#endpoint), version))
      return true;
    // The other write may have stored `from` again, so false could be wrong.
    throw new DefiniteFailure("conflict with a concurrent write", { served: true });
  }

  async add(key: string, element: Json): Promise<void> {
    // `append` needs an existing key, and another client may create the key first.
    for (const command of ["append", "add", "append"] as const)
      if (await this.#store(command, key, elementText(element))) return;
    throw new DefiniteFailure("the element was not stored");
  }

  async delete(key: string): Promise<boolean> {
    const [response] = await this.#request("delete", key, /^(DELETED|NOT_FOUND)$/);
    return response === "DELETED";
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) connection.close();
  }

  /** Returns false if the command's condition did not hold. */
  async #store(
    command: "add" | "append" | "cas" | "set",
    key: string,
    text: string,
    version?: string,
  ): Promise<boolean> {
    const rest = ` 0 0 ${Buffer.byteLength(text)}${version ? ` ${version}` : ""}\r\n${text}`;
    const [response] = await this.#request(
      command,
      key,
      /^(STORED|NOT_STORED|EXISTS|NOT_FOUND)$/,
      rest,
    );
    return response === "STORED";
  }

  async #request(
    command: string,
    key: string,
    expected: RegExp,
    rest = "",
  ): Promise<RegExpExecArray> {
    const connection = this.#connectionFor(key);
    const response = await connection.request(`${command} ${encodeURIComponent(key)}${rest}`);
    const match = expected.exec(response);
    if (match !== null) return match;
    // After an error, the server may read the value as another command, and respond to that too.
    connection.close();
    throw new Error(response);
  }

  #connectionFor(key: string): Connection {
    if (this.#isClosed) throw new DefiniteFailure("the client is closed");
    const node = random(0, "node of key", key).pick(this.#endpoint.nodes);
    const known = this.#connections.get(node.name);
    const connection = known?.isOpen ? known : new Connection(node);
    this.#connections.set(node.name, connection);
    return connection;
  }
}
