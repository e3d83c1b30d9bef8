import type { Segment } from "../nodejs/incarnation.ts";
import { bodyOf, splitMessages, sqlOf, stringIn, typeOf } from "../servers/postgres/wire.ts";

/** Only the start of a segment is shown. */
const READ_BYTES = 4_096;
const DETAIL_CHARS = 200;
const REQUEST_LINE = /^([A-Z]{3,7}) (\S+) HTTP\/1\.[01]\r\n/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;
/** The length and the protocol version of PostgreSQL's first message. */
const POSTGRES_STARTUP = "\0\0.{2}\0\u0003\0\0user\0";

/** What a segment contains, in the terms of its protocol. */
export interface Traffic {
  /** Short, and equal for similar messages: `POST /orders/*`, `200`, `INSERT`. Null: the rest of the previous message. */
  readonly type: string | null;
  readonly detail: string;
}

/** Describes the segments of each connection as HTTP/1, WebSocket or PostgreSQL messages, or else as plain data. */
export class TrafficReader {
  readonly #protocols = new Map<number, "http" | "websocket" | "postgres" | "tcp">();

  read({ connection, data, isFromOpener }: Segment): Traffic {
    const text = data.toString("utf8", 0, READ_BYTES);
    const protocol = this.#protocols.get(connection);
    if (protocol === undefined) {
      const isPostgres = new RegExp(`^${POSTGRES_STARTUP}`, "s").test(
        data.toString("latin1", 0, 13),
      );
      const other = REQUEST_LINE.test(text) ? "http" : "tcp";
      this.#protocols.set(connection, isPostgres ? "postgres" : other);
      if (isPostgres) return { type: "connect", detail: "" };
    }
    switch (this.#protocols.get(connection)) {
      case "http": {
        const traffic = httpTraffic(text);
        if (traffic.type === "101") this.#protocols.set(connection, "websocket");
        return traffic;
      }
      case "postgres":
        return isFromOpener ? postgresRequest(data) : postgresResponse(data);
      case "websocket":
        return { type: "ws", detail: `${data.length} bytes` };
      default:
        return { type: "data", detail: printable(text) };
    }
  }
}

function httpTraffic(text: string): Traffic {
  const [, method, target = ""] = REQUEST_LINE.exec(text) ?? [];
  const [, status] = STATUS_LINE.exec(text) ?? [];
  if (method === undefined && status === undefined) return { type: null, detail: bodyText(text) };
  const bodyStart = text.indexOf("\r\n\r\n");
  const body = bodyStart < 0 ? "" : bodyText(text.slice(bodyStart + 4));
  if (status !== undefined) return { type: status, detail: body };
  const route = target.replace(/\?.*/, "").replace(/(?<=\/)(?!v\d+(?:\/|$))[^/]*\d[^/]*/g, "*");
  return {
    type: `${method} ${route}`,
    detail: route === target ? body : `${target} ${body}`.trim(),
  };
}

/** Removes the chunk sizes of a chunked body. */
function bodyText(body: string): string {
  return printable(body.replace(/(?:^|\r\n)[\da-f]+\r\n/gi, ""));
}

function postgresRequest(data: Buffer): Traffic {
  const { messages } = splitMessages(data);
  const sql = messages.map(sqlOf).find((it) => it !== null);
  if (sql === undefined)
    return { type: messages.map(typeOf).includes("X") ? "close" : "EXECUTE", detail: "" };
  const [, keyword = "SQL", rest = ""] = /^\s*([a-z]+)?(.*)/is.exec(sql) ?? [];
  return { type: keyword.toUpperCase(), detail: printable(rest) };
}

function postgresResponse(data: Buffer): Traffic {
  const { messages } = splitMessages(data);
  const error = messages.find((it) => typeOf(it) === "E");
  if (error)
    return { type: "ERROR", detail: printable(/\0M([^\0]*)/.exec(`${bodyOf(error)}`)?.[1] ?? "") };
  const tags = messages.filter((it) => typeOf(it) === "C").map((it) => stringIn(bodyOf(it)));
  return { type: "OK", detail: printable(tags.join(", ")) };
}

function printable(text: string): string {
  const line = text.replace(/\s+/g, " ").trim().slice(0, DETAIL_CHARS);
  return /[\p{Cc}\uFFFD]/u.test(line) ? "(binary)" : line;
}
