// PostgreSQL's frontend/backend protocol, version 3: https://www.postgresql.org/docs/current/protocol-message-formats.html

const HEADER_BYTES = 5;

/** One message, including its type byte and its length. */
export type Message = Buffer;

export function typeOf(message: Message): string {
  return String.fromCharCode(message[0] ?? 0);
}

export function bodyOf(message: Message): Buffer {
  return message.subarray(HEADER_BYTES);
}

/** Builds a message. Strings get their terminating zero, and numbers take four bytes. */
export function message(type: string, ...fields: readonly (string | number | Buffer)[]): Message {
  const parts = fields.map((field) => {
    if (typeof field === "string") return Buffer.from(`${field}\0`);
    return typeof field === "number" ? int32(field) : field;
  });
  const length = parts.reduce((sum, part) => sum + part.length, 4);
  return Buffer.concat([Buffer.from(type), int32(length), ...parts]);
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/** The complete messages at the start of `bytes`, and the bytes after them. */
export function splitMessages(bytes: Buffer): { messages: Message[]; rest: Buffer } {
  const messages: Message[] = [];
  let at = 0;
  while (at + HEADER_BYTES <= bytes.length) {
    const end = at + 1 + Math.max(4, bytes.readInt32BE(at + 1));
    if (end > bytes.length) break;
    messages.push(bytes.subarray(at, end));
    at = end;
  }
  return { messages, rest: bytes.subarray(at) };
}

/** The zero-terminated string that has `index` such strings before it. */
export function stringIn(bytes: Buffer, index = 0): string {
  const start = startOfString(bytes, index);
  return bytes.toString("utf8", start, Math.max(start, bytes.indexOf(0, start)));
}

function startOfString(bytes: Buffer, index: number): number {
  return index === 0 ? 0 : bytes.indexOf(0, startOfString(bytes, index - 1)) + 1;
}

/** The SQL of a Query or Parse message. Null for other messages. */
export function sqlOf(request: Message): string | null {
  const type = typeOf(request);
  return type === "Q" || type === "P" ? stringIn(bodyOf(request), type === "P" ? 1 : 0) : null;
}

/** Replaces the name of the prepared statement that a message refers to, if it has one. */
export function withStatementName(request: Message, rename: (name: string) => string): Message {
  const [type, body] = [typeOf(request), bodyOf(request)];
  const isOfStatement = (type === "D" || type === "C") && body.toString("latin1", 0, 1) === "S";
  if (type !== "P" && type !== "B" && !isOfStatement) return request;
  const start = isOfStatement ? 1 : startOfString(body, type === "B" ? 1 : 0);
  const end = body.indexOf(0, start);
  if (end <= start) return request;
  const name = rename(body.toString("utf8", start, end));
  return message(type, body.subarray(0, start), name, body.subarray(end + 1));
}

/** The values of a DataRow message, as text. */
export function valuesOf(row: Message): readonly string[] {
  const body = bodyOf(row);
  const values: string[] = [];
  for (let at = 2; at < body.length; ) {
    const end = at + 4 + Math.max(0, body.readInt32BE(at));
    values.push(body.toString("utf8", at + 4, end));
    at = end;
  }
  return values;
}

/** The error with which a server closes a connection. */
export function fatalError(code: string, text: string): Message {
  return message("E", "SFATAL", "VFATAL", `C${code}`, `M${text}`, "");
}
