// Memcached's text protocol: https://github.com/memcached/memcached/blob/master/doc/protocol.txt
// No client library fits: `memcache` needs Node.js 22, `memjs` lacks `cas`, and the last `memcache-client` is from 2023.

import { createConnection, type Socket } from "node:net";
import type { ReachedNode } from "../../../harness/cluster/server/endpoint.ts";
import { DefiniteFailure } from "../../../harness/cluster/server/server-client.ts";

/** One line, or an item and `END`. Values are JSON, so they contain no line break. */
const RESPONSE = /^(VALUE [^\r]*\r\n[^\r]*\r\nEND|(?!VALUE )[^\r]*)\r\n/;

interface Pending {
  readonly resolve: (response: string) => void;
  readonly reject: (error: Error) => void;
}

/** A connection that never resends a command. */
export class Connection {
  readonly #socket: Socket;
  readonly #pending: Pending[] = [];
  #received = "";

  constructor({ host, port }: Pick<ReachedNode, "host" | "port">) {
    let wasConnected = false;
    let why = "the connection was closed";
    this.#socket = createConnection({ host, port, noDelay: true }, () => {
      wasConnected = true;
    });
    this.#socket.setEncoding("utf8").on("data", (text: string) => this.#onData(text));
    this.#socket.on("error", ({ message }) => {
      why = message;
    });
    this.#socket.on("close", () => {
      const error = wasConnected ? new Error(why) : new DefiniteFailure(why, { served: false });
      for (const { reject } of this.#pending.splice(0)) reject(error);
    });
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  /** Neither the command nor the response has its last line break. */
  request(command: string): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#pending.push({ resolve, reject });
      this.#socket.write(`${command}\r\n`);
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #onData(text: string): void {
    this.#received += text;
    for (;;) {
      const [whole, response = ""] = RESPONSE.exec(this.#received) ?? [];
      if (whole === undefined) return;
      this.#received = this.#received.slice(whole.length);
      this.#pending.shift()?.resolve(response);
    }
  }
}
