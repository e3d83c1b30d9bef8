import { type Decoder, joined, printable, type Traffic } from "./text.ts";

const PACKETS = [
  ...["CONNECT", "CONNACK", "PUBLISH", "PUBACK", "PUBREC", "PUBREL", "PUBCOMP", "SUBSCRIBE"],
  ...["SUBACK", "UNSUBSCRIBE", "UNSUBACK", "PINGREQ", "PINGRESP", "DISCONNECT", "AUTH"],
];

/** Reads the packets of MQTT 3 and 5, with their ids. */
export function mqttDecoder(): Decoder {
  let hasProperties = false;
  return (data) => {
    const packets: Traffic[] = [];
    for (let at = 0; at < data.length; ) {
      const flags = data.readUInt8(at);
      const [start, end] = sizedAt(data, at + 1);
      const [type = "data", body] = [PACKETS[(flags >> 4) - 1], data.subarray(start, end)];
      if (type === "CONNECT") hasProperties = body[2 + body.readUInt16BE()] === 5;
      const id = /PUB|SUB/.test(type) ? `id ${body.readUInt16BE()}` : "";
      const detail = type === "PUBLISH" ? publishText(body, flags, hasProperties) : id;
      packets.push({ type, detail });
      at = end;
    }
    return joined(packets);
  };
}

/** The start and end of the bytes that follow a variable-length integer with their number. */
function sizedAt(data: Buffer, start: number): readonly [number, number] {
  for (let at = start, size = 0; ; at++) {
    const byte = data.readUInt8(at);
    size += (byte & 0x7f) * 128 ** (at - start);
    if (byte < 0x80) return [at + 1, at + 1 + size];
  }
}

function publishText(body: Buffer, flags: number, hasProperties: boolean): string {
  const topicEnd = 2 + body.readUInt16BE();
  const qos = (flags >> 1) & 3;
  const id = qos === 0 ? "" : `id ${body.readUInt16BE(topicEnd)} QoS ${qos} `;
  const idEnd = topicEnd + (qos === 0 ? 0 : 2);
  const payload = body.subarray(hasProperties ? sizedAt(body, idEnd)[1] : idEnd);
  return `${id}${printable(body.subarray(2, topicEnd))}: ${printable(payload)}`;
}
