import { constants, inflateRawSync } from "node:zlib";
import { type Decoder, joined, printable, READ_BYTES, type Traffic } from "./text.ts";

export const REQUEST_LINE = /^([A-Z]{3,7}) (\S+) HTTP\/1\.[01]\r\n/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;
const HEAD_END = "\r\n\r\n";

/** Reads HTTP/1, and WebSocket frames after an upgrade. */
export function httpDecoder(): Decoder {
  let webSocket: Decoder | null = null;
  return (data, isFromOpener) => {
    if (webSocket) return webSocket(data, isFromOpener);
    const text = data.toString("latin1", 0, READ_BYTES);
    const [, method, target = ""] = REQUEST_LINE.exec(text) ?? [];
    const [, status] = STATUS_LINE.exec(text) ?? [];
    if (method === undefined && status === undefined) return { type: null, detail: bodyText(data) };
    const headEnd = data.indexOf(HEAD_END);
    const rest = data.subarray(headEnd < 0 ? data.length : headEnd + HEAD_END.length);
    if (status === "101") {
      webSocket = webSocketDecoder();
      return { type: status, detail: webSocket(rest, isFromOpener)?.detail ?? "" };
    }
    const body = bodyText(rest);
    if (status !== undefined) return { type: status, detail: body };
    const route = target.replace(/\?.*/, "").replace(/(?<=\/)(?!v\d+(?:\/|$))[^/]*\d[^/]*/g, "*");
    return {
      type: `${method} ${route}`,
      detail: route === target ? body : `${target} ${body}`.trim(),
    };
  };
}

/** Removes the chunk sizes of a chunked body. Socket.IO's long polling separates packets with a control character. */
function bodyText(body: Buffer): string {
  const text = body.toString("utf8", 0, READ_BYTES);
  if (text.slice(0, -1).includes("\uFFFD")) return printable(body);
  return printable(text.replace(/(?:^|\r\n)[\da-f]+\r\n/gi, "").replaceAll("\u001e", " "));
}

const FRAME_TYPES: Readonly<Record<number, string>> = {
  8: "ws close",
  9: "ws ping",
  10: "ws pong",
};
const CLOSE = 8;
const DEFLATE_WINDOW_BYTES = 32_768;

/** RFC 6455, with the compression of RFC 7692. */
function webSocketDecoder(): Decoder {
  /** In each direction, the earlier output to which a compressed message can refer. */
  const windows = new Map<boolean, Buffer>();
  const inflate = (payload: Buffer, direction: boolean): Buffer => {
    const dictionary = windows.get(direction);
    const options = { finishFlush: constants.Z_SYNC_FLUSH, ...(dictionary && { dictionary }) };
    const plain = inflateRawSync(payload, options);
    const all = Buffer.concat([dictionary ?? Buffer.alloc(0), plain]);
    windows.set(direction, all.subarray(-DEFLATE_WINDOW_BYTES));
    return plain;
  };
  return (data, isFromOpener) => {
    const frames: Traffic[] = [];
    for (let at = 0; at < data.length; ) {
      const [flags, size] = [data.readUInt8(at), data.readUInt8(at + 1)];
      const lengthBytes = { 126: 2, 127: 8 }[size & 0x7f] ?? 0;
      const maskAt = at + 2 + lengthBytes;
      const used = Math.min(lengthBytes, 4);
      const length = used === 0 ? size & 0x7f : data.readUIntBE(maskAt - used, used);
      const mask = data.subarray(maskAt, size & 0x80 ? maskAt + 4 : maskAt);
      at = maskAt + mask.length + length;
      const masked = data.subarray(at - length, at);
      const payload = Buffer.from(masked.map((byte, index) => byte ^ (mask[index % 4] ?? 0)));
      const opcode = flags & 0x0f;
      const detail =
        opcode === CLOSE && length >= 2
          ? `${payload.readUInt16BE()} ${printable(payload.subarray(2))}`.trim()
          : printable(flags & 0x40 ? inflate(payload, isFromOpener) : payload);
      frames.push({ type: FRAME_TYPES[opcode] ?? "ws", detail });
    }
    return joined(frames);
  };
}
