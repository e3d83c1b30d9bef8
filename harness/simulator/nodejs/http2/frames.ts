// The frames of HTTP/2 (RFC 9113), and the errors and header objects of `node:http2`.
import { constants } from "node:http2";
import type { Field } from "./hpack.ts";

export const PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
export const FRAME = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  push: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;
export const FLAG = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 0x20 } as const;
/** Every peer accepts frames of this size. */
export const FRAME_BYTES = 16_384;
export const DEFAULT_WINDOW_BYTES = 65_535;
const HEAD_BYTES = 9;
const PRIORITY_BYTES = 5;

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly id: number;
  readonly payload: Buffer;
}

export function encodeFrame({ flags, id, payload, type }: Frame): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUIntBE(payload.length, 0, 3);
  head.set([type, flags], 3);
  head.writeUInt32BE(id, 5);
  return Buffer.concat([head, payload]);
}

/** The first frame and the bytes after it, or null if that frame is incomplete. */
export function firstFrame(bytes: Buffer): readonly [Frame, rest: Buffer] | null {
  if (bytes.length < HEAD_BYTES) return null;
  const end = HEAD_BYTES + bytes.readUIntBE(0, 3);
  if (bytes.length < end) return null;
  const [type, flags, id] = [bytes.readUInt8(3), bytes.readUInt8(4), int31At(bytes, 5)];
  return [{ type, flags, id, payload: bytes.subarray(HEAD_BYTES, end) }, bytes.subarray(end)];
}

const FIXED_LENGTHS: Readonly<Record<number, number>> = {
  [FRAME.reset]: 4,
  [FRAME.ping]: 8,
  [FRAME.windowUpdate]: 4,
};

/** Also true for a pushed stream, because the client turns those off. */
export function isMalformed({ flags, payload, type }: Frame): boolean {
  const { length } = payload;
  if (type === FRAME.settings) return length % 6 !== 0;
  if (type === FRAME.goAway) return length < 8;
  if (type === FRAME.data) return (flags & FLAG.padded) !== 0 && (payload[0] ?? 0) >= length;
  return type === FRAME.push || length !== (FIXED_LENGTHS[type] ?? length);
}

/** The payload of a DATA or HEADERS frame, without its padding and priority. */
export function contentOf({ flags, payload, type }: Frame): Buffer {
  const rest =
    flags & FLAG.padded ? payload.subarray(1, payload.length - payload.readUInt8(0)) : payload;
  return type === FRAME.headers && flags & FLAG.priority ? rest.subarray(PRIORITY_BYTES) : rest;
}

export function int31At(bytes: Buffer, at: number): number {
  return bytes.readUInt32BE(at) & 0x7fff_ffff;
}

export function uint32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [at, value] of values.entries()) bytes.writeUInt32BE(value, 4 * at);
  return bytes;
}

/** In the order of their identifiers, which start at 1. */
export const DEFAULT_SETTINGS = {
  headerTableSize: 4_096,
  enablePush: true as boolean,
  maxConcurrentStreams: 2 ** 32 - 1,
  initialWindowSize: DEFAULT_WINDOW_BYTES as number,
  maxFrameSize: FRAME_BYTES as number,
  maxHeaderListSize: 2 ** 32 - 1,
};
export type Settings = typeof DEFAULT_SETTINGS;
const SETTING_NAMES = Object.keys(DEFAULT_SETTINGS) as (keyof Settings)[];
const SETTING_BYTES = 6;

export function encodeSettings(settings: Partial<Settings>): Buffer {
  return Buffer.concat(
    SETTING_NAMES.flatMap((name, at) =>
      settings[name] === undefined ? [] : [Buffer.of(0, at + 1), uint32s(Number(settings[name]))],
    ),
  );
}

export function decodeSettings(payload: Buffer): Partial<Settings> {
  const settings: Record<string, number | boolean> = {};
  for (let at = 0; at < payload.length; at += SETTING_BYTES) {
    const name = SETTING_NAMES[payload.readUInt16BE(at) - 1];
    const value = payload.readUInt32BE(at + 2);
    if (name) settings[name] = name === "enablePush" ? value === 1 : value;
  }
  return settings;
}

export type Headers = Readonly<Record<string, unknown>>;

/** Pseudo-headers come first. */
export function fieldsOf(headers: Headers): Field[] {
  const fields = Object.entries(headers).flatMap(([name, value]) =>
    [value ?? []].flat().map((it): Field => [name.toLowerCase(), String(it)]),
  );
  const isPseudo = ([name]: Field) => name.startsWith(":");
  return [...fields.filter(isPseudo), ...fields.filter((it) => !isPseudo(it))];
}

export function headersOf(fields: readonly Field[]): Headers {
  const headers = Object.create(null);
  for (const [name, value] of fields) {
    const known = headers[name];
    if (name === ":status") headers[name] = Number(value);
    else if (name === "set-cookie") headers[name] = [...(known ?? []), value];
    else if (known === undefined) headers[name] = value;
    else headers[name] = `${known}${name === "cookie" ? ";" : ","} ${value}`;
  }
  return headers;
}

export function http2Error(code: string, message: string): Error {
  return Object.assign(new Error(message), { code: `ERR_HTTP2_${code}` });
}

/** Such as `NGHTTP2_CANCEL`. */
export function nameOfCode(code: number): string {
  const isOfError =
    /^NGHTTP2_(\w+_ERROR|\w+_TIMEOUT|STREAM_CLOSED|REFUSED_\w+|CANCEL|ENH|INAD|HTTP_1)/;
  const found = Object.entries(constants).find(([name, it]) => it === code && isOfError.test(name));
  return found?.[0] ?? String(code);
}
