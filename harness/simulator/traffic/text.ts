/** What a segment contains, in the terms of its protocol. */
export interface Traffic {
  /** Short, and equal for similar messages: `POST /orders/*`, `200`, `INSERT`. Null: the rest of the previous message. */
  readonly type: string | null;
  readonly detail: string;
}

/** Describes the segments of one connection, in both directions. Returns null for bytes that it cannot read. */
export type Decoder = (data: Buffer, isFromOpener: boolean) => Traffic | null;

/** Only the start of long data is shown. */
export const READ_BYTES = 4_096;
export const DETAIL_CHARS = 200;
const SHOWN_BYTES = 16;
const TAB = 9;
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** One line of text, or else the first bytes in hexadecimal. */
export function printable(data: Buffer | string, maxChars = DETAIL_CHARS): string {
  // Most binary protocols start with a length or a type, and need no decoding to be recognized.
  if (typeof data === "string" || (data[0] ?? TAB) >= TAB) {
    const text = typeof data === "string" ? data : data.toString("utf8", 0, READ_BYTES);
    const line = text.replace(/\s{2,}|[^\S ]/g, " ").trim();
    if (!/[\p{Cc}\uFFFD]/u.test(line.slice(0, maxChars)))
      return line.length > maxChars ? `${line.slice(0, maxChars - 1)}…` : line;
  }
  const bytes = typeof data === "string" ? Buffer.from(data) : data;
  // One value among many.
  if (maxChars < DETAIL_CHARS && bytes.length > SHOWN_BYTES / 2) return `<${bytes.length} bytes>`;
  let hex = HEX[bytes[0] as number];
  for (let at = 1; at < Math.min(bytes.length, SHOWN_BYTES); at++)
    hex += ` ${HEX[bytes[at] as number]}`;
  return bytes.length > SHOWN_BYTES ? `<${hex} … ${bytes.length} bytes>` : `<${hex}>`;
}

/** Describes several messages of one segment. The first one gives the type. */
export function joined(messages: readonly Traffic[]): Traffic | null {
  const [first, ...others] = messages;
  if (first === undefined) return null;
  const rest = others.map(({ type, detail }) => `; ${type} ${detail}`.trimEnd());
  return { type: first.type, detail: `${first.detail}${rest.join("")}`.slice(0, 2 * DETAIL_CHARS) };
}
