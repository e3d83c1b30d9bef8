import { createHash } from "node:crypto";
import type { Connection } from "../../connections.ts";
import { fatalError, type Message, message, splitMessages, stringIn } from "../wire.ts";

const PROTOCOL_MAJOR = 3;
/** The codes of SSLRequest and GSSENCRequest. */
const ENCRYPTION_REQUESTS = [80_877_103, 80_877_104];
const NOT_SETTINGS = new Set(["user", "database", "options", "replication", "client_encoding"]);

/** What a real server keeps in each connection's own process. */
export class Session {
  readonly id: number;
  readonly connection: Connection;
  /** The requests that wait for the backend. */
  readonly requests: Message[] = [];
  /** The backend's names of the prepared statements. */
  readonly statements = new Set<string>();
  readonly channels = new Set<string>();
  /** The run-time parameters that the connection was opened with. `RESET` returns to them. */
  initialSettings: Readonly<Record<string, string>> = {};
  settings: Readonly<Record<string, string>> = {};
  #isStarted = false;
  #unread: Buffer = Buffer.alloc(0);

  constructor(id: number, connection: Connection) {
    this.id = id;
    this.connection = connection;
  }

  /** Adds the complete messages to {@link Session.requests}. Accepts any user, password and database. */
  receive(bytes: Buffer, parameters: readonly Message[]): void {
    this.#unread = Buffer.concat([this.#unread, bytes]);
    while (!this.#isStarted) {
      if (this.#unread.length < 8 || this.#unread.length < this.#unread.readInt32BE(0)) return;
      const length = Math.max(8, this.#unread.readInt32BE(0));
      this.#start(this.#unread.readInt32BE(4), this.#unread.subarray(8, length), parameters);
      this.#unread = this.#unread.subarray(length);
    }
    const { messages, rest } = splitMessages(this.#unread);
    this.requests.push(...messages);
    this.#unread = rest;
  }

  /** A name that no other session uses, short enough that PostgreSQL does not truncate it. */
  statementName(name: string): string {
    const short = name.length > 40 ? createHash("sha1").update(name).digest("hex") : name;
    const own = `${this.id}:${short}`;
    this.statements.add(own);
    return own;
  }

  #start(code: number, body: Buffer, parameters: readonly Message[]): void {
    const { connection } = this;
    if (ENCRYPTION_REQUESTS.includes(code)) connection.send(Buffer.from("N"));
    else if (code >> 16 !== PROTOCOL_MAJOR) {
      connection.send(fatalError("0A000", "the simulator supports only plain connections"));
      connection.close();
    } else {
      this.#isStarted = true;
      this.settings = this.initialSettings = settingsIn(body);
      const ready = [message("K", this.id, 0), message("Z", Buffer.from("I"))];
      connection.send(Buffer.concat([message("R", 0), ...parameters, ...ready]));
    }
  }
}

function settingsIn(startup: Buffer): Readonly<Record<string, string>> {
  const settings: Record<string, string> = {};
  for (let index = 0; stringIn(startup, index) !== ""; index += 2) {
    const [name, value] = [stringIn(startup, index), stringIn(startup, index + 1)];
    if (!NOT_SETTINGS.has(name)) settings[name] = value;
    if (name !== "options") continue;
    for (const [, key = "", text = ""] of value.matchAll(/(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)/g))
      settings[key.replaceAll("-", "_")] = text.replace(/\\(.)/g, "$1");
  }
  return settings;
}
